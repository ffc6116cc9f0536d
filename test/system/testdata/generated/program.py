"""Tries the client that openapi-python-client has generated, on a new board of 100x60 tiles with a long cooldown.

It saves the node's JSON answers in answers.ts, where TypeScript checks them against the types of openapi-typescript.
"""

import importlib
import inspect
import io
import json
import os
import re
import time
from pathlib import Path

from placed_client import AuthenticatedClient, Client, models
from placed_client.api.board import get_attachment, get_board_png, get_config, get_tile
from placed_client.api.node import get_openapi
from placed_client.api.operators import (
    admin_get_export,
    admin_get_parties,
    admin_get_raid,
    admin_get_settings,
    admin_post_attachment,
    admin_post_ban,
    admin_post_verify,
    admin_put_settings,
)
from placed_client.api.people import post_login, post_placement
from placed_client.types import File

PNG = b"\x89PNG"
answers = ['import type { operations } from "./placed";']


def call(operation, *path, client, status=200, **arguments):
    """Calls an operation and returns the parsed answer. Parsing JSON must neither lose nor change a value."""
    response = operation.sync_detailed(*path, client=client, **arguments)
    assert response.status_code == status, (operation.__name__, response.status_code, response.content)
    parsed, kind = response.parsed, response.headers["Content-Type"].split(";")[0]
    if kind.endswith("json") and not isinstance(parsed, File):
        assert json.loads(json.dumps(parsed, default=lambda model: model.to_dict())) == json.loads(response.content)
        name = re.sub(r"_(.)", lambda letter: letter[1].upper(), operation.__name__.split(".")[-1])
        schema = f'operations["{name}"]["responses"][{status if status < 400 else repr("default")}]["content"]["{kind}"]'
        answers.append(f"({response.content.decode().strip()}) satisfies {schema};")
    return parsed


def change_settings(**patch):
    base = call(admin_get_settings, client=operator).version
    call(admin_put_settings, client=operator, body=models.SettingsChange(base=base, patch=models.SettingsPatch(**patch)))


def wait_for(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.05)


stranger = Client(os.environ["BOARD"])
operator = AuthenticatedClient(os.environ["ADMIN"], os.environ["TOKEN"])

# A player reads the config, signs in, places a tile, and is refused.
settings = call(get_config, client=stranger).settings
assert (settings.width, settings.height) == (100, 60)
token = call(post_login, "ann", client=Client(os.environ["BOARD"])).token  # that client keeps the cookie
ann = AuthenticatedClient(os.environ["BOARD"], token)
assert post_placement.sync(client=ann, body=models.Placement(x=1, y=2, colour=5)).wait_ms > 0
wait_for(lambda: get_tile.sync(1, 2, client=stranger).user == "ann")
refusal = call(post_placement, client=ann, status=429, body=models.Placement(x=2, y=2, colour=5))
assert refusal.code == models.ProblemCode.COOLDOWN and refusal.retry_after_ms > 0

# An operator's files and streams arrive as bytes.
picture = call(get_board_png, client=stranger).payload.read()
logo = call(admin_post_attachment, models.AdminPostAttachmentKind.LOGO, client=operator, body=File(io.BytesIO(picture))).id
change_settings(logo_id=logo)
wait_for(lambda: get_config.sync(client=stranger).settings.logo_id == logo)
assert call(get_attachment, models.GetAttachmentKind.LOGO, logo, client=stranger).payload.read(4) == PNG
assert call(admin_get_export, client=operator, format_=models.AdminGetExportFormat.PNG).payload.read(4) == PNG
last_line = call(admin_post_verify, client=operator).payload.readlines()[-1]
assert models.VerifyLine.from_dict(json.loads(last_line)).report.placements == 1

# A ban without an end has the largest number of the API.
call(admin_post_ban, client=operator, body=models.AdminPostBanBody.from_dict({"user": "troll", "unseen": True}))

# The searches for a raid and for parties each need one of their optional arguments.
placed_ms = get_tile.sync(1, 2, client=stranger).at_ms
assert call(admin_get_raid, client=operator, placement=f"1,2,{placed_ms}").user == "ann"
assert call(admin_get_parties, client=operator, tile="1,2").parties[0].names == 1

# Every other read that needs no argument works with the client's defaults. Most lists are empty here.
readers = {"board/get": ann, "people/get": ann, "operators/admin_get": operator}
left_out = ("get_events", "admin_get_raid", "admin_get_parties")  # the event stream never ends
tried = 0
for prefix, client in readers.items():
    for file in sorted(Path("placed-client/placed_client/api").glob(f"{prefix}_*.py")):
        operation = importlib.import_module(f"placed_client.api.{file.parent.name}.{file.stem}")
        parameters = inspect.signature(operation.sync_detailed).parameters.values()
        if [p.name for p in parameters if p.default is p.empty] == ["client"] and file.stem not in left_out:
            call(operation, client=client)
            tried += 1
assert tried >= 20, tried

# A private board shows its description only after a sign-in.
change_settings(private=True)
wait_for(lambda: get_config.sync_detailed(client=stranger).status_code == 401)
assert call(get_openapi, client=stranger, status=401).code == models.ProblemCode.PRIVATE
assert call(get_openapi, client=ann).startswith("openapi: ")

Path("answers.ts").write_text("\n".join(answers))

openapi: 3.1.0
info:
  title: placed
  version: "1"
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    The HTTP API of a node. People and programs use the public listener. Operators use a separate listener, which needs the admin token.
    protocol.md describes the binary websocket protocol, and api-2017.md the 2017 API of r/place on the public listener.

    Errors are application/problem+json with a machine-readable `code` (schema Problem). Responses that are the same for everybody
    may be cached; all others are marked `private`. HEAD works wherever GET does.
    On a private board, every answer is marked `private`, and reading needs a sign-in too: strangers get 401 private (sign-in.md).
    A stranger's browser that opens another page than the index is redirected there.
    Pages of `--allowed-origins` get CORS headers and preflights, as bots.md describes.
    In descriptions, "409 name_taken" means status 409 with that code, and "auth jwt" means a node that runs with `--auth jwt`.
    A "costly" request is charged to the budget of its address, and gets 429 rate once that is used up (bots.md).
    A change of a group, an erasure, and the changes by the staff accept the header Idempotency-Key: a repeat then gets the first result (http-api.md).
    Each node counts the rate limits by itself, except the limit of reports.
    The routes of the desk and of operators see every change that any node has confirmed.

    transport/openapi_test.go checks that this document and the server agree.
servers:
  - {url: "http://localhost:8080", description: The public listener.}
tags:
  - {name: board, description: "The board and its tiles: cacheable, for everybody."}
  - {name: people, description: Signing in and placing.}
  - {name: groups, description: "Groups and their templates (groups.md). While groups are off, players' routes answer 403 groups_off."}
  - {name: "2017", description: "The API of 2017 (api-2017.md), for programs that were written for it."}
  - {name: node, description: Health and the page.}
  - {name: desk, description: "Moderators' and hosts' tools (moderation.md). Each summary ends in the role that it needs. The signed-in name replaces `by`."}
  - {name: operators, description: "The operators' listener, http://localhost:8081 by default."}

paths:
  /api/v1/board:
    get:
      tags: [board]
      operationId: getBoard
      summary: The whole board, packed
      description: >-
        The body (protocol.md, section 7) includes the epoch and every chunk's sequence.
        With `Accept-Encoding: gzip` it is compressed, and may be about a second old.
        Each encoding has its own strong ETag. `Range` is ignored.
      parameters: [{$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200":
          description: The board.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Cache-Control: {$ref: "#/components/headers/CacheBoard"}
            Vary: {schema: {enum: [Accept-Encoding, "Origin, Accept-Encoding"]}}
            Placed-Second: {$ref: "#/components/headers/PlacedSecond"}
          content:
            application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/board.png:
    get:
      tags: [board]
      operationId: getBoardPng
      summary: The board as a picture
      description: >-
        The whole board is rendered at most once a second. Above 4,000,000 tiles it is scaled down.
        Any other view is costly unless cached, has no ETag, and may be cached for four seconds. The node draws one of them at a time,
        and answers 503 busy if eight of your address wait. It ignores other parameters than rect and shrink, so a cache's key needs only these two.
      parameters:
        - {$ref: "#/components/parameters/ViewRect"}
        - {$ref: "#/components/parameters/Shrink"}
        - {$ref: "#/components/parameters/IfNoneMatch"}
      responses:
        "200":
          description: The picture.
          headers:
            ETag: {schema: {type: string, pattern: '^"[^"]+"$'}}
            Cache-Control: {required: true, schema: {enum: ["public, max-age=1, stale-while-revalidate=30", "public, max-age=4", "private, no-cache", "private, no-store"]}}
            Placed-Shrink: {$ref: "#/components/headers/Shrink"}
          content:
            image/png: {schema: {$ref: "#/components/schemas/Bytes"}}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/overview.png:
    get:
      tags: [board]
      operationId: getOverview
      summary: A scaled-down picture of the board
      description: >-
        Works for any board size. Each pixel covers a square with a side of 1, 2, 5 or 10 tiles, and has their most common colour.
        The picture has at most 1,600,000 pixels, and is rendered at most every five seconds.
      parameters: [{$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200":
          description: The picture.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Cache-Control: {$ref: "#/components/headers/CacheBoard"}
            Placed-Shrink: {$ref: "#/components/headers/Shrink"}
          content:
            image/png: {schema: {$ref: "#/components/schemas/Bytes"}}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/preview.png:
    get:
      tags: [board]
      operationId: getBoardPreview
      summary: The picture in the preview of a link to a small board
      description: >-
        The board, enlarged to at least 600x315 pixels. If that exceeds 1200x1200 pixels, only its middle.
        It has the limits of the previews of a tile.
      responses:
        "200":
          description: The picture.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=4", "private, no-cache"]}}
          content:
            image/png: {schema: {$ref: "#/components/schemas/Bytes"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/attachments/{kind}/{id}:
    get:
      tags: [board]
      operationId: getAttachment
      summary: The event's rules, links, logo or icon
      description: >-
        Only what the current settings name; any other ID gets 404. The icon is the logo in a square of 192 pixels, and has the logo's ID.
        Browsers may keep the answer, because other content has another ID. Shared caches keep it for a minute.
      parameters:
        - {name: kind, in: path, required: true, schema: {type: string, enum: [rules, links, logo, icon]}}
        - {name: id, in: path, required: true, schema: {type: string}, description: "rules_id, links_id or logo_id of the settings."}
      responses:
        "200":
          description: The rules as text, the links as JSON, or a picture.
          content:
            image/png: {schema: {$ref: "#/components/schemas/Bytes"}}
            text/plain: {schema: {type: string}}
            application/json: {schema: {type: array, minItems: 1, maxItems: 5, items: {$ref: "#/components/schemas/EventLink"}}}
        "304": {description: The client has it already.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/openapi.yaml:
    get:
      tags: [node]
      operationId: getOpenapi
      summary: This document, with the node's base path as its server
      responses:
        "200": {description: The document., content: {application/yaml: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/manifest.webmanifest:
    get:
      tags: [board]
      operationId: getManifest
      summary: The page's web app manifest, with the event's title and icon
      responses:
        "200":
          description: The manifest.
          content:
            application/json: {schema: {type: object, additionalProperties: true}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/previews/{x}/{y}/{zoom}:
    get:
      tags: [board]
      operationId: getPreview
      summary: The picture in a link's preview
      description: >-
        The board around a tile, at most 1200x630 pixels. Costly unless cached. The node draws one at a time.
        Requests for up to 32 other previews wait, for at most five seconds; further ones get 503 busy.
      parameters:
        - {name: x, in: path, required: true, schema: {type: integer, minimum: 0}}
        - {name: "y", in: path, required: true, schema: {type: integer, minimum: 0}}
        - {name: zoom, in: path, required: true, description: Pixels per tile. A small board gets more., schema: {type: integer, minimum: 4, maximum: 64}}
      responses:
        "200":
          description: The picture.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=4", "private, no-cache"]}}
          content:
            image/png: {schema: {$ref: "#/components/schemas/Bytes"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/chunks/{col}/{row}:
    get:
      tags: [board]
      operationId: getChunk
      summary: The packed image of one chunk of 50x50 tiles
      parameters:
        - {name: col, in: path, required: true, description: Column of the chunk., schema: {type: integer, minimum: 0, maximum: 199}}
        - {name: row, in: path, required: true, description: Row of the chunk., schema: {type: integer, minimum: 0, maximum: 199}}
        - {$ref: "#/components/parameters/IfNoneMatch"}
      responses:
        "200":
          description: The image (protocol.md, section 1).
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Cache-Control: {$ref: "#/components/headers/CacheBoard"}
            Placed-Sequence: {description: Placements in this chunk so far., required: true, schema: {type: integer, minimum: 0}}
            Placed-Width: {description: Bits per colour., required: true, schema: {type: integer, enum: [4, 8]}}
            Placed-Epoch: {required: true, schema: {$ref: "#/components/schemas/Hex64"}}
            Placed-Second: {$ref: "#/components/headers/PlacedSecond"}
          content:
            application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/live/{epoch}/{second}:
    get:
      tags: [board]
      operationId: getSecond
      summary: One second of the live feed
      description: >-
        The changes of one second, the same for everybody (protocol.md, section 14). A node keeps 60 seconds.
        A request up to 1.5 s early waits until the second exists.
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: "#/components/schemas/Hex64"}}
        - {name: second, in: path, required: true, description: Unix seconds without leading zeros., schema: {type: integer, format: int64, minimum: 0}}
      responses:
        "200":
          description: The second.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=60, immutable", "private, no-cache"]}}
            Placed-Outage: {description: "1 while painting is interrupted, and otherwise absent.", schema: {type: integer, enum: [1]}}
          content:
            application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}
        "404":
          description: The node does not have this second, or the board has another epoch.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=1", "private, no-cache"]}}
            Placed-Second: {description: The newest second that exists., required: true, schema: {type: integer}}
            Placed-Epoch: {required: true, schema: {$ref: "#/components/schemas/Hex64"}}
          content:
            application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
        "503":
          description: The board is loading, the node has stalled, or too many pages poll it without a cache. Only the last is private.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=1", "private, no-store", "private, no-cache"]}}
            Retry-After: {required: true, schema: {type: integer}}
          content:
            application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/watchers:
    post:
      tags: [board]
      operationId: postWatcher
      summary: Report that a page polls the live feed
      description: Once a minute, a page sends this with probability 1/report. The node estimates the watchers from these requests.
      parameters:
        - {name: report, in: query, required: true, description: The value of the newest second., schema: {type: integer, minimum: 1}}
      responses:
        "204": {description: The report has arrived.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/tiles/{x}/{y}:
    get:
      tags: [board]
      operationId: getTile
      summary: Who placed a tile, and when
      description: Costly.
      parameters:
        - {name: x, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 9999}}
        - {name: y, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 9999}}
      responses:
        "200":
          description: The tile. A position outside the board gets 422 bounds.
          headers: {Cache-Control: {schema: {enum: ["public, max-age=1", "private, no-cache"]}}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/TileDetails"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/tiles/{x}/{y}/history:
    get:
      tags: [board]
      operationId: getTileHistory
      summary: A tile's placements, newest first
      description: Leaves out what was rolled back, and what rollbacks wrote. Costly.
      parameters:
        - {name: x, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 9999}}
        - {name: y, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 9999}}
        - {$ref: "#/components/parameters/Page"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200": {$ref: "#/components/responses/History"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/users/{user}/history:
    get:
      tags: [board]
      operationId: getUserHistory
      summary: A user's placements, newest first
      description: Leaves out what was rolled back. Costly.
      parameters:
        - {name: user, in: path, required: true, schema: {$ref: "#/components/schemas/UserName"}}
        - {$ref: "#/components/parameters/Page"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200": {$ref: "#/components/responses/History"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/rankings:
    get:
      tags: [board]
      operationId: getRankings
      summary: The top 100 players and groups, and the totals
      description: >-
        Banned and rolled-back work does not count. Answers 404 if the host has turned rankings off,
        and 503 rankings if the node that counts them cannot be asked.
      responses:
        "200":
          description: The rankings.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=4", "private, no-cache"]}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/Rankings"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/rankings/me:
    get:
      tags: [people]
      operationId: getOwnRanks
      summary: My counts and ranks, and my group's
      description: Fails like /api/v1/rankings.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: tiles, in: query, description: Adds the positions of my standing tiles., schema: {const: "1"}}
      responses:
        "200":
          description: The scores.
          content:
            application/json: {schema: {$ref: "#/components/schemas/OwnRanks"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/past/{epoch}:
    get:
      tags: [board]
      operationId: getPast
      summary: The time range of the board's history
      description: The times of the first and last placements. Costly unless cached.
      parameters:
        - {name: epoch, in: path, required: true, description: The epoch from /api/v1/config. Any other gets 404., schema: {type: string}}
      responses:
        "200":
          description: The time range. Both times are 0 if nobody has placed anything.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=4", "private, no-cache"]}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/PastSpan"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/past/{epoch}/film:
    get:
      tags: [board]
      operationId: getFilmTimes
      summary: The times of the past boards for a film
      description: >-
        Up to 17 whole seconds, with about as many public placements from each to the next. A film shows their boards, and ends with
        the present one. Costly unless cached.
      parameters:
        - {name: epoch, in: path, required: true, description: The epoch from /api/v1/config. Any other gets 404., schema: {type: string}}
        - {name: fine, in: query, description: Asks for up to 65 times. The page's history stops at them., schema: {const: "1"}}
      responses:
        "200":
          description: The times. There are none if nobody has placed anything.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=4", "private, no-cache"]}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/FilmTimes"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/past/{epoch}/board:
    get:
      tags: [board]
      operationId: getPastBoard
      summary: The board at a time, packed
      description: >-
        Shows each tile's last placement up to that time, without those that were rolled back. Costly unless cached.
        The response has an ETag once no placement from that time can be pending. A rollback or an undo changes the ETag if it changes the picture.
        The node answers 503 busy with a retry hint if 32 other past boards are waiting, or if this one takes more than 5 s.
        With rect, the body has only the chunks in that area. With shrink, it holds the scaled-down board, with that board's size and chunks.
        A body is never scaled down unasked: without shrink, an area of over 4,000,000 tiles gets 422 board_large.
      parameters:
        - {name: epoch, in: path, required: true, description: The epoch from /api/v1/config. Any other gets 404., schema: {type: string}}
        - {name: at_ms, in: query, required: true, description: Unix milliseconds in the past., schema: {type: integer, format: int64, minimum: 0, multipleOf: 1000}}
        - {$ref: "#/components/parameters/ViewRect"}
        - {$ref: "#/components/parameters/Shrink"}
        - {$ref: "#/components/parameters/IfNoneMatch"}
      responses:
        "200":
          description: The board.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=4", "private, no-cache"]}}
            Placed-Shrink: {$ref: "#/components/headers/Shrink"}
          content:
            application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/past/{epoch}/board.png:
    get:
      tags: [board]
      operationId: getPastBoardPng
      summary: The board at a time as a picture
      description: >-
        Shows each tile's last placement up to that time, without those that were rolled back. Costly unless cached.
        The response has an ETag once no placement from that time can be pending. A rollback or an undo changes the ETag if it changes the picture.
        The node answers 503 busy with a retry hint if 32 other past boards are waiting, or if this one takes more than 5 s.
      parameters:
        - {name: epoch, in: path, required: true, description: The epoch from /api/v1/config. Any other gets 404., schema: {type: string}}
        - {name: at_ms, in: query, required: true, description: Unix milliseconds in the past., schema: {type: integer, format: int64, minimum: 0, multipleOf: 1000}}
        - {$ref: "#/components/parameters/ViewRect"}
        - {$ref: "#/components/parameters/Shrink"}
        - {$ref: "#/components/parameters/IfNoneMatch"}
      responses:
        "200":
          description: The board.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=4", "private, no-cache"]}}
            Placed-Shrink: {$ref: "#/components/headers/Shrink"}
          content:
            image/png: {schema: {$ref: "#/components/schemas/Bytes"}}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/heat.png:
    get:
      tags: [board]
      operationId: getHeat
      summary: A heat map of recent placements
      description: >-
        Each pixel counts the placements on its tiles. Busier pixels are brighter, and untouched ones are transparent. Costly unless cached.
        The node computes one heat map at a time, and answers 503 busy if two of your address wait.
      parameters:
        - {name: minutes, in: query, schema: {type: integer, minimum: 1, maximum: 1440, default: 60}}
        - {$ref: "#/components/parameters/ViewRect"}
        - {$ref: "#/components/parameters/Shrink"}
      responses:
        "200":
          description: The picture.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=4", "private, no-cache"]}}
            Placed-Shrink: {$ref: "#/components/headers/Shrink"}
          content:
            image/png: {schema: {$ref: "#/components/schemas/Bytes"}}
        default: {$ref: "#/components/responses/Problem"}
  /archive/:
    get:
      tags: [board]
      operationId: getArchiveList
      summary: A page with links to the atlases of the finished events that are not hidden
      responses:
        "200":
          description: The page.
          headers:
            Placed-Events: {required: true, description: How many events it lists., schema: {type: integer}}
          content: {text/html: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /archive/{event}/:
    get:
      tags: [board]
      operationId: getArchivePage
      summary: The atlas of a finished event, or of the current one while it is closed
      description: The answer is 503 busy while the node makes the page's files.
      parameters:
        - {name: event, in: path, required: true, schema: {type: integer, minimum: 1}}
      responses:
        "200": {description: The page., content: {text/html: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /archive/{event}/{file}:
    get:
      tags: [board]
      operationId: getArchiveFile
      summary: A file of that page
      parameters:
        - {name: event, in: path, required: true, schema: {type: integer, minimum: 1}}
        - {name: file, in: path, required: true, description: "Such as board.png, preview.png, film.gif or totals.json. event.zip holds all of them.", schema: {type: string}}
      responses:
        "200": {description: The file., content: {"*/*": {schema: {$ref: "#/components/schemas/Bytes"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/config:
    get:
      tags: [board]
      operationId: getConfig
      summary: The board's public configuration
      responses:
        "200":
          description: The settings, and the limits of the websocket.
          headers: {Cache-Control: {schema: {enum: ["public, max-age=1", "private, no-cache"]}}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/Config"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/sign-in:
    get:
      tags: [people]
      operationId: getSignInOptions
      summary: How people sign in
      description: The part of the configuration that strangers may read on a private board.
      responses:
        "200":
          description: The sign-in mode and its options.
          content:
            application/json: {schema: {$ref: "#/components/schemas/SignInOptions"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ws:
    get:
      tags: [people]
      operationId: openSession
      summary: A session of the binary protocol
      description: A websocket upgrade with the subprotocol placed.v1; see protocol.md.
      parameters:
        - {name: groups, in: query, description: "1 asks for the message Groups.", schema: {type: integer, enum: [1]}}
        - {name: outage, in: query, description: "1 asks for the message Outage.", schema: {type: integer, enum: [1]}}
      security: [{}, {cookie: []}, {token: []}]
      responses:
        "101": {description: The session is open.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/events:
    get:
      tags: [board]
      operationId: getEvents
      summary: Every placement, as server-sent events
      description: >-
        Each event has no name, an `id`, and one `data` line with a HistoryItem. An `id` without data comes first, and at least every five seconds.
        Any node resumes after an `id`, without a gap or a repeat. What was rolled back is left out. Reading the past is costly.
        Problems: 400 event_id, 410 other_board, 429 streams, and 503 while the node cannot read the events. docs/events.md has the details.
      parameters:
        - {name: rect, in: query, description: "Only placements in this area: x,y,width,height.", schema: {type: string}}
        - {name: user, in: query, description: Only placements of the user who has this name now., schema: {$ref: "#/components/schemas/UserName"}}
        - {name: after, in: query, description: The last ID that the client got. Without one the stream starts now., schema: {type: string}}
        - {name: Last-Event-ID, in: header, description: The same as after. It wins if both are given., schema: {type: string}}
      responses:
        "200":
          description: The stream. It ends when the node stops.
          headers:
            Cache-Control: {required: true, schema: {enum: [no-store, "private, no-store"]}}
          content:
            text/event-stream: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/me:
    get:
      tags: [people]
      operationId: getMe
      summary: Who I am and when I may place
      security: [{}, {cookie: []}, {token: []}]
      responses:
        "200":
          description: The user. The name is empty if not signed in.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Me"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/placements:
    post:
      tags: [people]
      operationId: postPlacement
      summary: Place a tile
      description: >-
        The Idempotency-Key is the placement's nonce: 16 hexadecimal digits, or other printable ASCII text, which is hashed.
        A retry with the same key is safe until the user's next placement, or always if it names a turn.
        503 unknown means that the node cannot tell yet whether the placement was saved: retry with the same key. Without a key, each request is a new placement, and the `detail` of 503 unknown names a key for the retry.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: Idempotency-Key, in: header, schema: {type: string, minLength: 1, maxLength: 128}}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Placement"}}
      responses:
        "200":
          description: Accepted, and on the board.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Placed"}}
        "202":
          description: Durable, and on the board in a moment.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Placed"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/anonymous:
    post:
      tags: [people]
      operationId: postAnonymous
      summary: Get an anonymous identity
      description: A signed-in caller keeps their identity. So does an earlier visitor who sends the room code of a private board. Each address and network has a quota of new identities (429 sign_ins). A closed network gets none (403 network).
      parameters: [{$ref: "#/components/parameters/Room"}, {$ref: "#/components/parameters/Captcha"}]
      responses:
        "200": {$ref: "#/components/responses/SignedIn"}
        default: {$ref: "#/components/responses/Problem"}
  /api/login/{name}:
    post:
      tags: [people]
      operationId: postLogin
      summary: Sign in with a chosen name
      description: >-
        A request with a form body gets a response in the 2017 format (api-2017.md).
        An anonymous visitor keeps their tiles and cooldown.
        A name with an owner needs the owner's token or the form field passwd.
        A program, which sends no Origin, also gets a name without a password again at the address where it claimed it.
        Everybody else gets 409 name_taken, as do names that look like it.
        A newcomer from a closed network gets 403 network.
        A banned player who asks for a new name gets 403 banned.
      parameters:
        - {$ref: "#/components/parameters/Room"}
        - {$ref: "#/components/parameters/Captcha"}
        - {name: name, in: path, required: true, description: "1 to 48 characters, normalised to NFC. It must not look like a generated name such as anon-4fpc.", schema: {type: string, minLength: 1}}
      responses:
        "200": {$ref: "#/components/responses/SignedIn"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/session:
    post:
      tags: [people]
      operationId: postSession
      summary: Turn a token of the identity provider into a cookie
      description: >-
        Only with auth jwt; otherwise 403 auth. Browsers need the cookie because they cannot set headers on a websocket.
        It expires with the provider's token.
      security: [{token: []}]
      responses:
        "200": {$ref: "#/components/responses/SignedIn"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/invite:
    post:
      tags: [people]
      operationId: postInvite
      summary: Sign in by an invite
      description: >-
        Only with auth open, invite or accounts; otherwise 403 auth.
        The first use binds the invite to the chosen name, and later uses sign that name in.
        A missing name gets 422 invite_name, and one that looks like another guest's gets 409 name_taken.
        An unknown, revoked or expired invite gets 403 invite.
        A card's code stands for its link. A code that no card has gets 403 card_code, and that of a moderator or a host gets 403 card_staff.
        After ten wrong codes that share a group of four letters, an address may send that group only once in ten seconds (429).
        A new code works on other nodes within a second.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [invite]
              additionalProperties: false
              properties:
                invite: {type: string, description: "The link, its part after #invite=, or the code of its card. In a card's code, case, spaces and dashes do not matter."}
                name: {type: string, description: Needed only at the first use of an unnamed invite.}
      responses:
        "200": {$ref: "#/components/responses/SignedIn"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/link:
    post:
      tags: [people]
      operationId: postLink
      summary: The caller's personal link
      responses:
        "200":
          description: The link is a password. It is empty if the caller owns no name, or has signed in by their address.
          content:
            application/json:
              schema:
                type: object
                required: [user, anonymous, link]
                additionalProperties: false
                properties:
                  user: {type: string, description: Empty if not signed in.}
                  display_name: {$ref: "#/components/schemas/DisplayName"}
                  anonymous: {type: boolean}
                  link: {type: string}
                  name_stays: {type: boolean, description: "An erasure would only hide the caller's name: the store and its backups would keep it."}
                  invited: {type: boolean, description: "The link is an invite, so it may be on a printed card."}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/link/replace:
    post:
      tags: [people]
      operationId: postReplaceLink
      summary: Replace the caller's personal link
      description: >-
        The old link, its tokens and its password end. The caller keeps name, role and tiles. Counts as a sign-in. A sign-in by address gets 403 forbidden.
        A repeat with the same `secret` needs no token, and gives the same link for as long as that is valid.
      security: [{cookie: []}, {token: []}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                secret: {type: string, minLength: 32, description: "Random, and new for each replacement. It is as secret as the new link."}
      responses:
        "200":
          description: The new identity, which is also set as a cookie, with its link.
          content:
            application/json: {schema: {$ref: "#/components/schemas/SignedIn"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/me/erase:
    post:
      tags: [people]
      operationId: postErase
      summary: Erase the caller
      description: This cannot be undone (privacy.md). The only host gets 409 refused, and a name without an owner or a sign-in by address 403 forbidden.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              additionalProperties: false
              properties:
                name: {type: string, description: "The caller's name, as a confirmation."}
      responses:
        "204": {description: The caller is erased and signed out.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/projector:
    post:
      tags: [people]
      operationId: postProjector
      summary: Let this browser watch a private board
      description: >-
        The pass is `projector_pass` from the desk's route for the room code. It signs nobody in, so it cannot paint.
        It ends when its host gets a new link or loses the role. An invalid pass gets 403 invite.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [pass]
              additionalProperties: false
              properties:
                pass: {type: string}
      responses:
        "204": {description: The browser has the pass in a cookie.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/qr:
    post:
      tags: [people]
      operationId: postQR
      summary: Draw a QR code
      description: "Costly."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [text]
              additionalProperties: false
              properties:
                text: {type: string, maxLength: 512}
      responses:
        "200":
          description: The code's dark squares as an SVG path. `size` is the side of the image, including its border.
          content:
            application/json:
              schema:
                type: object
                required: [size, path]
                additionalProperties: false
                properties:
                  size: {type: integer}
                  path: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/accounts/{provider}:
    get:
      tags: [people]
      operationId: getAccount
      summary: Start signing in with an account provider
      description: "Only with auth accounts; otherwise 403 auth."
      parameters: [{name: provider, in: path, required: true, schema: {type: string}}]
      responses:
        "200": {description: "The provider is busy. This page repeats the request later.", content: {text/html: {}}}
        "303": {description: "Redirects to the provider. If that is unreachable, redirects to the page with #sign-in=away."}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/accounts/{provider}/back:
    get:
      tags: [people]
      operationId: getAccountBack
      summary: The OAuth callback
      description: "The query has state, and code or error (RFC 6749)."
      parameters: [{name: provider, in: path, required: true, schema: {type: string}}]
      responses:
        "200": {description: "The provider is busy. This page repeats the request later.", content: {text/html: {}}}
        "303": {description: "Redirects to the page. A known account gets #sign-in=done. A new account gets #name=PROPOSAL. A failure gets #sign-in=REASON, which is denied, expired, away, busy, limited (the person's own rate limit at the provider), revoked, outsider (no member of the Discord server), or new (followed by &days= and the required age of the account)."}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/accounts/name:
    post:
      tags: [people]
      operationId: postAccountName
      summary: Choose the name of a new account
      description: "A name in use gets 409 name_taken, a wrong room code 403 room, and a closed network 403 network. Ten minutes after the callback, requests get 401 token."
      parameters: [{$ref: "#/components/parameters/Room"}, {$ref: "#/components/parameters/Captcha"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              additionalProperties: false
              properties:
                name: {type: string}
      responses:
        "200": {$ref: "#/components/responses/SignedIn"}
        default: {$ref: "#/components/responses/Problem"}
  /api/logout:
    post:
      tags: [people]
      operationId: postLogout
      summary: Sign out
      responses:
        "204": {description: "The session cookies are deleted. Except with auth jwt and proxy, another cookie keeps the IDs of the last eight users. While one is banned, newcomers with that cookie get 403 browser_banned."}
        default: {$ref: "#/components/responses/Problem"}
  /api/place/board-bitmap:
    get:
      tags: ["2017"]
      operationId: getBitmap2017
      summary: The board as in 2017
      responses:
        "200": {description: "4 bytes of Unix seconds, little-endian, then half a byte a tile.", content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}}}
        default: {$ref: "#/components/responses/Failure2017"}
  /api/place/draw.json:
    post:
      tags: ["2017"]
      operationId: postDraw2017
      summary: Place a tile
      description: A form with x, y and color. With a cookie it needs the modhash, as X-Modhash or the field uh.
      security: [{cookie: []}, {token: []}]
      responses:
        "200": {$ref: "#/components/responses/Wait2017"}
        default: {$ref: "#/components/responses/Failure2017"}
  /api/place/time.json:
    get:
      tags: ["2017"]
      operationId: getTime2017
      summary: Seconds until the next tile
      security: [{cookie: []}, {token: []}]
      responses:
        "200": {$ref: "#/components/responses/Wait2017"}
        default: {$ref: "#/components/responses/Failure2017"}
  /api/place/pixel.json:
    get:
      tags: ["2017"]
      operationId: getPixel2017
      summary: Who placed a tile
      parameters:
        - {name: x, in: query, schema: {type: integer}}
        - {name: y, in: query, schema: {type: integer}}
      responses:
        "200":
          description: The tile, or an empty list of errors if no user placed it.
          content:
            application/json:
              schema:
                anyOf:
                  - {$ref: "#/components/schemas/Form2017"}
                  - type: object
                    required: [user_name, color, x, y, timestamp]
                    additionalProperties: false
                    properties:
                      user_name: {$ref: "#/components/schemas/UserName"}
                      color: {type: integer, minimum: 0, maximum: 15}
                      x: {type: integer}
                      y: {type: integer}
                      timestamp: {type: number, description: Unix seconds.}
        default: {$ref: "#/components/responses/Failure2017"}
  /api/place/drawrect.json:
    post:
      tags: ["2017"]
      operationId: postDrawRect2017
      summary: Clear a rectangle of at most 20x20 tiles
      description: A form with x, y, width and height; it needs the admin token.
      security: [{admin: []}]
      responses:
        "200":
          description: Success, or the form's validation errors.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Form2017"}}
        "202":
          description: The job is still running.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Form2017"}}
        default: {$ref: "#/components/responses/Failure2017"}
  /api/me.json:
    get:
      tags: ["2017"]
      operationId: getMe2017
      summary: Who I am
      security: [{}, {cookie: []}, {token: []}]
      responses:
        "200":
          description: Empty if not signed in.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                properties:
                  kind: {const: t2}
                  data:
                    type: object
                    required: [name, modhash]
                    additionalProperties: false
                    properties:
                      name: {$ref: "#/components/schemas/UserName"}
                      modhash: {type: string}
        default: {$ref: "#/components/responses/Failure2017"}
  /place:
    get:
      tags: ["2017"]
      operationId: getPlace2017
      summary: The page with its configuration, or the websocket of 2017
      responses:
        "303": {description: "The board is private, and the browser has to sign in at the index.", content: {text/html: {schema: {type: string}}}}
        "101": {description: The websocket is open. Its signed URL is in the page's configuration.}
        "200": {description: The page., content: {text/html: {schema: {type: string}}, text/plain: {schema: {type: string}}}}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Failure2017"}
  /place/:
    get:
      tags: ["2017"]
      operationId: getPlaceSlash2017
      summary: Redirect to /place
      responses:
        "301": {description: "The page is at /place.", content: {text/html: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Failure2017"}
  /place/embed:
    get:
      tags: ["2017"]
      operationId: getPlaceEmbed2017
      summary: Redirect to /place, which --embed-origins may show in a frame
      responses:
        "301": {description: "The page is at /place.", content: {text/html: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Failure2017"}
  /r/place:
    get:
      tags: ["2017"]
      operationId: getSubreddit2017
      summary: The page's configuration, for bots that scrape it
      responses:
        "200": {description: "A page with the script element \"config\". It redirects browsers to /place.", content: {text/html: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Failure2017"}
  /r/place/:
    get:
      tags: ["2017"]
      operationId: getSubredditSlash2017
      summary: The page's configuration, for bots that scrape it
      responses:
        "200": {description: "A page with the script element \"config\". It redirects browsers to /place.", content: {text/html: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Failure2017"}

  /livez:
    get:
      tags: [node]
      operationId: getLivez
      summary: Liveness check
      description: On both listeners.
      responses:
        "200":
          description: The process is running.
          content:
            application/json: {schema: {type: object, required: [live], additionalProperties: false, properties: {live: {const: true}}}}
        default: {$ref: "#/components/responses/Problem"}
  /readyz:
    get:
      tags: [node]
      operationId: getReadyz
      summary: Readiness check
      description: On both listeners.
      parameters:
        - name: for
          in: query
          description: >-
            With `balancer`, the status is 503 only if another node would serve the players better, and 404 while the
            node drains. The body is the same.
          schema: {type: string, enum: [balancer]}
      responses:
        "200":
          description: The node accepts placements.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Readiness"}}
        "404":
          description: Only for a balancer. The node is about to stop, so send it no new connections.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Readiness"}}
        "503":
          description: The node is not ready. The body lists the reasons.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Readiness"}}
        default: {$ref: "#/components/responses/Problem"}
  /metrics:
    get:
      tags: [operators]
      operationId: getMetrics
      summary: Prometheus metrics
      description: On the operators' listener, and on the public one with --public-metrics, where it needs no token.
      security: [{metrics: []}, {admin: []}]
      responses:
        "200":
          description: The metrics.
          content:
            text/plain: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /:
    get:
      tags: [node]
      operationId: getIndex
      summary: The page
      description: >-
        With open sign-in, a new browser normally gets an anonymous identity too. The page's files are under /assets/.
        While the config has `poll`, nobody gets an identity here, and caches may keep the page (protocol.md, section 14).
      responses:
        "200":
          description: The page, or plain text if placed was built without it.
          content:
            text/html: {schema: {type: string}}
            text/plain: {schema: {type: string}}
        "303":
          description: >-
            The query's `next` names a page below /archive/, and the browser may see the board.
            Or an app has encoded the # of the link, and the answer leads to the repaired link.
          content: {text/html: {schema: {type: string}}}
        "304": {$ref: "#/components/responses/NotModified"}
        "503":
          description: The node cannot show the board now. A node that may be out of date still sends the page, which then waits.
          content:
            text/html: {schema: {type: string}}
            text/plain: {schema: {type: string}}
            application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
        default: {$ref: "#/components/responses/Problem"}

  /api/v1/reports:
    post:
      tags: [people]
      operationId: postReport
      summary: Report a tile to the moderators
      security: [{cookie: []}, {token: []}]
      description: >-
        429 rate above 5 reports an hour, on all nodes together. A repeated report gets 202, but is not stored or counted.
        409 refused if no player painted the tile, or if the queue is full.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [x, y, reason]
              additionalProperties: false
              properties:
                x: {type: integer}
                y: {type: integer}
                reason: {type: string, enum: [picture, text, bot, other]}
                text: {$ref: "#/components/schemas/Why"}
      responses:
        "202":
          description: The report is stored.
          content: {application/json: {schema: {type: object, additionalProperties: true}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/directory:
    get:
      tags: [groups]
      operationId: getDirectory
      summary: The listed groups, those with the most followers first
      description: A page has twelve groups, and may be ten seconds old. Costly unless cached.
      parameters:
        - {name: search, in: query, description: "Only groups with this text in their name, in any letter case. At most 200 bytes.", schema: {type: string}}
        - {name: page, in: query, description: A page after the last one is empty., schema: {type: integer, minimum: 1, maximum: 10000, default: 1}}
      responses:
        "200":
          description: One page.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=4", "private, no-cache"]}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Directory"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups:
    post:
      tags: [groups]
      operationId: postGroup
      summary: Found a group, and follow it
      description: >-
        The caller needs a name, and some placed tiles (tiles_needed of /api/v1/me/group); otherwise 403 forbidden. 409 name_taken if another
        group's name is the same or looks like it, 422 user_name or user_reserved for a name that is not possible, and 409 refused at a limit.
        A retry returns the same group. The group's link is the page's address with ?group=ID.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              additionalProperties: false
              properties:
                name: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}:
    parameters: [{$ref: "#/components/parameters/Group"}]
    get:
      tags: [groups]
      operationId: getGroup
      summary: A group with its templates
      description: >-
        Caches may keep it for a second. 404 if it does not exist or was removed.
      parameters:
        - {name: version, in: query, description: "From the message Groups. It bypasses older copies in caches, and a node that is behind catches up first.", schema: {type: integer}}
        - {$ref: "#/components/parameters/IfNoneMatch"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [groups]
      operationId: deleteGroup
      summary: Dissolve a group (its founder)
      description: 409 refused while the group is part of the result of a closed event.
      security: [{cookie: []}, {token: []}]
      responses:
        "204": {description: The group is gone.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/name:
    parameters: [{$ref: "#/components/parameters/Group"}]
    put:
      tags: [groups]
      operationId: putGroupName
      summary: Rename a group (its founder)
      description: 409 refused while the group is part of the result of a closed event.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              additionalProperties: false
              properties:
                name: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/listed:
    parameters: [{$ref: "#/components/parameters/Group"}]
    put:
      tags: [groups]
      operationId: putGroupListed
      summary: Put a group into the directory, or take it out (its founder)
      description: A new group is not listed.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [listed]
              additionalProperties: false
              properties:
                listed: {type: boolean}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/founder:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      tags: [groups]
      operationId: postGroupFounder
      summary: Take over a group whose founder has left or was removed (an editor)
      description: >-
        403 forbidden if somebody else is the founder. An editor also takes over by any change that only a founder may make.
      security: [{cookie: []}, {token: []}]
      responses:
        "200": {$ref: "#/components/responses/Group"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/editors:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      tags: [groups]
      operationId: postGroupEditor
      summary: Add an editor (the founder)
      description: >-
        The player must have a name and follow the group; otherwise 409 refused. The name may be in any letter case.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              additionalProperties: false
              properties:
                name: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [groups]
      operationId: deleteGroupEditor
      summary: Remove an editor (the founder, or that editor)
      description: >-
        If the founder goes, the group has none until an editor takes over. The only editor cannot go.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: name, in: query, required: true, schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/templates/{template}:
    parameters:
      - {$ref: "#/components/parameters/Group"}
      - {name: template, in: path, required: true, description: The editor chooses the ID of a new template., schema: {type: string, pattern: "^[a-z0-9-]{1,16}$"}}
    put:
      tags: [groups]
      operationId: putTemplate
      summary: Add, move or replace a template (an editor)
      description: >-
        409 edit_conflict if the template has another version now. 413 too_large or 422 template if the picture is too large.
        422 template also if it is not on the board or not in the board's colours. 429 rate if the group is edited too often.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TemplateEdit"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [groups]
      operationId: deleteTemplate
      summary: Delete a template (an editor)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: version, in: query, required: true, description: "The template's. Another one gets 409 edit_conflict.", schema: {type: integer}}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/pictures/{picture}:
    parameters: [{$ref: "#/components/parameters/Group"}]
    get:
      tags: [groups]
      operationId: getTemplatePicture
      summary: A template's picture
      description: >-
        Only pictures that the group's templates have now; any other ID gets 404. Browsers may keep the answer for ten minutes, and shared caches for one.
      parameters:
        - {name: picture, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/IfNoneMatch"}
      responses:
        "200":
          description: >-
            One byte for each of the template's width times height tiles, row by row: an index of the palette, or 255 for transparent.
            Then three bytes (red, green, blue) for each colour of the palette that the editor saw. Do not paint a tile whose colour differs now.
          content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/previews/{picture}:
    parameters: [{$ref: "#/components/parameters/Group"}]
    get:
      tags: [groups]
      operationId: getGroupPreview
      summary: The picture in the preview of a group's link
      description: A template in 1200x630 pixels. Only pictures that the group's templates have now; any other ID gets 404. Costly unless cached.
      parameters:
        - {name: picture, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The picture.
          headers:
            Cache-Control: {required: true, schema: {enum: ["public, max-age=4", "private, no-cache"]}}
          content:
            image/png: {schema: {$ref: "#/components/schemas/Bytes"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/activity:
    parameters: [{$ref: "#/components/parameters/Group"}]
    get:
      tags: [groups]
      operationId: getGroupActivity
      summary: How many people follow a group, and how many are helping
      description: >-
        Caches may keep it for five seconds.
      responses:
        "200":
          description: The counts.
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupActivity"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/reservations:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      tags: [groups]
      operationId: postReservation
      summary: Reserve a tile, just before placing it
      description: >-
        Reserves the first candidate that nobody else has reserved in the last five seconds. Choose the candidates at random.
        A reservation is advice. If the request fails, place any tile.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [tiles]
              additionalProperties: false
              properties:
                tiles:
                  type: array
                  minItems: 1
                  maxItems: 8
                  items: {type: object, required: [x, y], additionalProperties: false, properties: {x: {type: integer}, y: {type: integer}}}
      responses:
        "200":
          description: The outcome.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reservation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/reports:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      tags: [groups]
      operationId: postGroupReport
      summary: Report a group to the moderators
      description: >-
        It has the limits of /api/v1/reports.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              additionalProperties: false
              properties:
                reason: {type: string, enum: [picture, text, bot, other]}
                text: {$ref: "#/components/schemas/Why"}
                template: {type: string, description: "The ID of the reported template. Without it, the report is about the name, or with the reason picture about all pictures."}
      responses:
        "202":
          description: The report is stored.
          content: {application/json: {schema: {type: object, additionalProperties: true}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/me/group:
    get:
      tags: [groups]
      operationId: getMyGroups
      summary: The groups that the caller follows and edits
      security: [{cookie: []}, {token: []}]
      responses:
        "200":
          description: All that groups store about the caller.
          content: {application/json: {schema: {$ref: "#/components/schemas/MyGroups"}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      tags: [groups]
      operationId: putFollowing
      summary: Follow a group, or none
      description: >-
        A player follows one group at a time, on all their devices.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [group]
              additionalProperties: false
              properties:
                group: {type: string, description: "The ID; empty to leave."}
      responses:
        "200":
          description: The change is stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/MyGroups"}}}
        default: {$ref: "#/components/responses/Problem"}
  # Only the desk has the next two paths. Its other paths are generated, and follow those of operators.
  /api/v1/desk/:
    get:
      tags: [desk]
      operationId: deskGetOverview
      summary: Settings, counts and health (moderator)
      security: [{cookie: []}, {token: []}]
      responses:
        "200":
          description: The overview.
          content: {application/json: {schema: {$ref: "#/components/schemas/DeskOverview"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/log:
    get:
      tags: [desk]
      operationId: deskGetLog
      summary: Who did what (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: before, in: query, description: The last at_ms of the previous page., schema: {type: integer}}
        - {name: q, in: query, description: "Only entries with this text in a name or a note, in any case.", schema: {type: string}}
        - {name: by, in: query, description: Only the entries of the person with this name., schema: {type: string}}
      responses:
        "200":
          description: About 100 entries, newest first.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/LogEntry"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/settings:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetSettings
      summary: The newest settings
      security: [{admin: []}]
      responses:
        "200":
          description: The settings, with who made them, when and why.
          content:
            application/json: {schema: {$ref: "#/components/schemas/SettingsRecord"}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      tags: [operators]
      operationId: adminPutSettings
      summary: Change settings
      description: >-
        Send all settings or a patch, with the version that the change is based on.
        409 conflict includes the newest settings; 422 settings lists every invalid value.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/SettingsChange"}}
      responses:
        "200":
          description: The new settings.
          content:
            application/json: {schema: {$ref: "#/components/schemas/SettingsRecord"}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/settings/history:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetSettingsHistory
      summary: All versions of the settings, the oldest first
      security: [{admin: []}]
      responses:
        "200":
          description: The versions.
          content:
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/SettingsRecord"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/attachments/{kind}:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostAttachment
      summary: Store rules, links, a logo or blocked words
      description: >-
        The body is the file, of at most 10 MiB, or 32 MiB for a logo. Rules are plain text of at most 4000 characters. Links are a JSON list of 1 to 5 EventLink.
        A logo is PNG, JPEG, GIF or WebP of at most 64 megapixels, and is stored as a PNG of at most 512x256 pixels. An invalid file gets 422.
        Players see nothing until a change of the settings names the ID as rules_id, links_id or logo_id.
        Blocked words are plain text with at most 20,000 words, for blocked_words_id. Players never see them.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/AttachmentKind"}]
      requestBody: {required: true, content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}}}
      responses:
        "200": {$ref: "#/components/responses/Attached"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/attachments/{kind}/{id}:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetAttachment
      summary: The same as /api/v1/attachments/{kind}/{id}
      security: [{admin: []}]
      parameters:
        - {$ref: "#/components/parameters/AttachmentKind"}
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200": {description: The attachment., content: {image/png: {schema: {$ref: "#/components/schemas/Bytes"}}, text/plain: {schema: {type: string}}, application/json: {}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/palette/parse:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminParsePalette
      summary: Read the colours in a palette file
      description: The body is a file of at most 1 MiB, in a format that docs/data.md lists. Nothing changes. An invalid file gets 422.
      security: [{admin: []}]
      requestBody: {required: true, content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}}}
      responses:
        "200": {$ref: "#/components/responses/ParsedPalette"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/invites/parse:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminParseGuestList
      summary: Read the names in a pasted list or table
      description: Nothing changes. A list gets 400 if a line but the headings would be left out, or if it has more than 250 names.
      security: [{admin: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ListText"}}}}
      responses:
        "200": {$ref: "#/components/responses/ListedGuests"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/invites/preview:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPreviewGuestList
      summary: Show the names in a pasted list or table, and every line that is left out
      description: Nothing changes. A list with more than 250 names or 2,000 lines gets 413.
      security: [{admin: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/PastedGuests"}}
      responses:
        "200": {$ref: "#/components/responses/GuestsPreview"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/blocked-words:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetBlockedWords
      summary: The words that players may not use in names
      security: [{admin: []}]
      responses:
        "200": {$ref: "#/components/responses/BlockedWords"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/blocked-words/names:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetBlockedNames
      summary: The existing names that have a blocked word
      security: [{admin: []}]
      responses:
        "200": {$ref: "#/components/responses/BlockedNames"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/blocked-words/preview:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPreviewBlockedWords
      summary: Show the words in a pasted list, and try a name against them
      description: Nothing changes. A list with more than 20,000 words gets 413, and one with more than 1,000 unusable entries gets 400.
      security: [{admin: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/PastedWords"}}
      responses:
        "200": {$ref: "#/components/responses/WordsPreview"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/people:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetPeople
      summary: Search the people who own a name
      description: >-
        A page has up to 50 people, and looks at up to 100,000. So it may be empty although another follows.
        The first page begins with those whose current or former name looks like the whole text. Moderators get no links.
      security: [{admin: []}]
      parameters:
        - {name: search, in: query, description: A part of the name. Case does not matter., schema: {type: string}}
        - {name: invited, in: query, description: "With false, only players who can sign in without an invite or a role.", schema: {type: boolean}}
        - {name: page, in: query, description: The `next` of the page before., schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/People"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/people/rename:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostRename
      summary: Give a player another name
      description: The old name leaves all public answers within a second, and stays reserved. 409 name_taken if the new one is not free.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/PersonChange"}}
      responses:
        "200": {$ref: "#/components/responses/PersonChanged"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/people/erase:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostErase
      summary: Erase a player
      description: This cannot be undone (privacy.md). 409 refused for the only host.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/PersonChange"}}
      responses:
        "200": {$ref: "#/components/responses/PersonChanged"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/people/link:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostNewLink
      summary: Replace a player's link
      description: >-
        The old link, its tokens and its password end. The player keeps name and tiles, and their role unless the old
        link was revoked or has expired. With auth jwt and proxy, it lets a player in again whom /invites/revoke has
        signed out, and the answer has no link.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/PersonChange"}}
      responses:
        "200": {$ref: "#/components/responses/NewLink"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/invites:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetInvites
      summary: All invites, in the order in which they were made
      description: 409 refused with auth jwt and proxy, and if the list would have more than 100,000 entries. /people has no such limit.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Claims"}]
      responses:
        "200": {$ref: "#/components/responses/Invites"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [operators]
      operationId: adminPostInvites
      summary: Create invites atomically
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                count: {type: integer, minimum: 1, maximum: 250, description: Number of unnamed invites.}
                names: {type: array, maxItems: 250, description: "One invite for each, instead of count.", items: {$ref: "#/components/schemas/UserName"}}
                expires_ms: {type: integer, format: int64, description: Unix milliseconds. Omit it for no expiry.}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "201": {$ref: "#/components/responses/Invites"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/moderators:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetModerators
      summary: Everybody who has a role
      security: [{admin: []}]
      responses:
        "200": {$ref: "#/components/responses/Invites"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [operators]
      operationId: adminPostModerator
      summary: Give or remove a role
      description: "A name that is in use gets its first role only with existing or new_link; otherwise 409 name_taken."
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, role]
              additionalProperties: false
              properties:
                name: {$ref: "#/components/schemas/UserName"}
                role: {type: string, enum: [moderator, host, ""], description: Empty removes the role.}
                existing: {type: boolean, description: The player who has the name gets the role.}
                new_link: {type: boolean, description: Issue a new sign-in link for the name. The old link and its sign-ins are revoked.}
                expires_ms: {type: integer, format: int64, description: "When the new link expires, in Unix milliseconds."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: The invite that reserves the name.
          content: {application/json: {schema: {$ref: "#/components/schemas/Invite"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/finished-events:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetFinishedEvents
      summary: The events before the current one
      security: [{admin: []}]
      responses:
        "200":
          description: The events, oldest first.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/FinishedEvent"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/finished-events/{event}:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostFinishedEvent
      summary: Correct a finished event's title, hide the event, or show it again
      description: A hidden event's atlas and its past boards answer 404. A field that is left out stays as it is.
      security: [{admin: []}]
      parameters:
        - {name: event, in: path, required: true, schema: {type: integer, minimum: 1}}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/EventCorrection"}}}
      responses:
        "200":
          description: The corrected event.
          content: {application/json: {schema: {$ref: "#/components/schemas/FinishedEvent"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/finished-events/{event}/{file}:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetFinishedEventFile
      summary: A file of a finished event's atlas, even if the event is hidden
      security: [{admin: []}]
      parameters:
        - {name: event, in: path, required: true, schema: {type: integer, minimum: 1}}
        - {name: file, in: path, required: true, description: "Such as index.html, board.png or event.zip.", schema: {type: string}}
      responses:
        "200": {description: The file., content: {"*/*": {schema: {$ref: "#/components/schemas/Bytes"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/next-event:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostNextEvent
      summary: End the event and clear the board
      description: >-
        Closes the board and its open reports, and removes the plan, the announcement and the protected areas.
        Then it starts a job that clears the board. Open the board again when that job is done.
        The status is 409 if the board has not opened since the last event ended.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ends]
              additionalProperties: false
              properties:
                ends: {type: integer, description: "The number of the current event. Any other gets 409, so a repeated request does no harm."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "202":
          description: The job has started.
          content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/room:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetRoom
      summary: The room code
      security: [{admin: []}]
      responses:
        "200": {$ref: "#/components/responses/Room"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [operators]
      operationId: adminPostRoom
      summary: Make a new room code, or turn it off
      description: "Nobody is signed out. The answer is 409 refused without auth open or accounts, or if a private board would lose its only lock."
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: ["on"]
              additionalProperties: false
              properties:
                "on": {type: boolean}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200": {$ref: "#/components/responses/Room"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/invites/revoke:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostInvitesRevoke
      summary: Revoke invites and sign players out, atomically
      description: >-
        Their users' sessions end, on every node within a second. 404 if one does not exist.
        A name may also be that of a player without a link, whom the board has seen: an anonymous one, or a user of
        auth jwt or proxy. The latter stay out until /people/link lets them in.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [invites]
              additionalProperties: false
              properties:
                invites: {type: array, minItems: 1, maxItems: 250, description: "IDs, users' names or links.", items: {type: string}}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200": {$ref: "#/components/responses/Invites"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/bans:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetBans
      summary: Who is banned
      security: [{admin: []}]
      parameters:
        - {name: q, in: query, description: "Only bans with this text in the user's name, in by, or in a note, in any case.", schema: {type: string}}
        - {name: active, in: query, description: 1 leaves out lifted and ended bans., schema: {type: integer, enum: [0, 1], default: 0}}
        - {name: offset, in: query, description: How many bans to skip., schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, description: More bans may follow a full page., schema: {type: integer, minimum: 1, maximum: 10000, default: 10000}}
      responses:
        "200":
          description: The bans.
          content:
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Ban"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [operators]
      operationId: adminPostBan
      summary: Ban a user
      description: >-
        The name must be exact. For an anonymous user, the short name on the page ("anon xk67") is enough if it is unique.
        The response has the full name. Unbans and rollbacks resolve names in the same way.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [user]
              additionalProperties: false
              properties:
                user: {$ref: "#/components/schemas/UserName"}
                until_ms: {type: integer, format: int64, description: Unix milliseconds. Omit it for a permanent ban.}
                unseen: {type: boolean, description: Allow a user that the board has never seen. Otherwise that gets 409.}
                shorten: {type: boolean, description: "Replace a ban that ends later. Without it, the desk's route keeps that ban and answers with its end. Operators always replace it."}
                reason: {type: string, description: "What the user reads about the ban. It has at most 299 bytes, together with why."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200": {$ref: "#/components/responses/BanSet"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/bans/{user}:
    servers: [{url: "http://localhost:8081"}]
    delete:
      tags: [operators]
      operationId: adminDeleteBan
      summary: Lift a ban
      security: [{admin: []}]
      parameters:
        - {name: user, in: path, required: true, schema: {$ref: "#/components/schemas/UserName"}}
        - {name: by, in: query, schema: {type: string}}
        - {name: why, in: query, schema: {$ref: "#/components/schemas/Why"}}
        - {$ref: "#/components/parameters/Operator"}
      responses:
        "200": {$ref: "#/components/responses/BanSet"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/clear:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostClear
      summary: Clear a rectangle
      description: Starts a job that sets the rectangle's tiles to colour 0. /admin/v1/rollback can undo it.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rect]
              additionalProperties: false
              properties:
                rect: {$ref: "#/components/schemas/Rect"}
                dry_run: {type: boolean, description: "Report what would happen, and change nothing."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: What would happen, without a picture.
          content:
            application/json: {schema: {$ref: "#/components/schemas/RollbackPlan"}}
        "202":
          description: The job has started.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Job"}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/backup:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostBackup
      summary: The whole board in one archive
      description: >-
        A consistent snapshot as a tar archive, with manifest.json first and SHA256SUMS last. A failure midway aborts the connection.
        The archive has the session key if an operator or a party's host asks for it.
        The status is 409 on an edge, while another backup runs, or if the node's disk is nearly full.
        A board on Cassandra is copied before the first byte is sent, which can take minutes.
      security: [{admin: []}]
      parameters:
        - {name: by, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/Operator"}
      responses:
        "200":
          description: The archive.
          content:
            application/x-tar: {schema: {$ref: "#/components/schemas/Bytes"}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/reset:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostReset
      summary: Reset the board
      description: >-
        Starts an empty board with a new epoch and the same settings, bans and invites. The node closes its sessions and restarts.
        The old board stays in the data directory.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [epoch]
              additionalProperties: false
              properties:
                epoch: {type: string, description: "The current epoch, from the status. It keeps a repeated request from resetting the new board."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "202": {description: "The reset is recorded, and the node restarts."}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/stamp:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostStamp
      summary: Put a picture on the board
      description: >-
        Starts one job, which can be undone like a clear. Each tile gets the nearest colour that is not closed. Tiles under transparent pixels stay.
        It works on a closed board and in protected areas. A stamp of more than 1,000,000 tiles, or one that does not fit on the board, gets 409.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [picture, dry_run]
              additionalProperties: false
              properties:
                picture: {type: string, description: "A PNG, JPEG, GIF or WebP file of at most 32 MB and 64 megapixels, base64."}
                x: {type: integer, description: The column of the top left corner.}
                y: {type: integer, description: Its row.}
                width: {type: integer, description: "The width in tiles. Without it, each pixel is a tile."}
                protect: {type: boolean, description: Protect the picture's rectangle before the tiles are written.}
                dry_run: {type: boolean, description: "Report what would happen, and change nothing."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: What would happen.
          content:
            application/json: {schema: {$ref: "#/components/schemas/RollbackPlan"}}
        "202":
          description: The job has started.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Job"}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/rollback:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostRollback
      summary: Revert placements
      description: >-
        Reverts placements since a time, selected by user, rectangle or both. With undo, it reverts a job instead.
        Each tile then shows its newest remaining placement, so later work by others stays.
        Send either undo, or since_ms with at least one of user, users and rect.
      security: [{admin: []}]
      parameters:
        - {$ref: "#/components/parameters/Operator"}
        - {$ref: "#/components/parameters/PreviewRect"}
        - {$ref: "#/components/parameters/Shrink"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [dry_run]
              additionalProperties: false
              properties:
                user: {type: string, description: Added to users.}
                users: {type: array, items: {type: string}, maxItems: 50}
                rect: {$ref: "#/components/schemas/Rect"}
                since_ms: {type: integer, format: int64, description: Unix milliseconds in the past.}
                until_ms: {type: integer, format: int64, description: Keep the placements after this time.}
                undo: {type: string, description: The ID of the job to revert.}
                dry_run: {type: boolean, description: "Report what would happen, and change nothing."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: What would happen.
          content:
            application/json: {schema: {$ref: "#/components/schemas/RollbackPlan"}}
        "202":
          description: The job has started.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Job"}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/removals:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostRemoval
      summary: Ban and roll back many users
      description: >-
        Bans the users, reverts their placements, and can close their network to newcomers for a day. It leaves out moderators and hosts.
        The work continues after the answer. Repeating the request gives the same removal, and completes it if it was interrupted.
        A request for much the same users within 10 minutes joins that removal too, unless one of them was unbanned in between. With a new Idempotency-Key, it joins a finished removal only while its users are banned.
      security: [{admin: []}]
      parameters:
        - {$ref: "#/components/parameters/Operator"}
        - {$ref: "#/components/parameters/PreviewRect"}
        - {$ref: "#/components/parameters/Shrink"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RemovalRequest"}}}
      responses:
        "200":
          description: What would happen.
          content: {application/json: {schema: {$ref: "#/components/schemas/RemovalPlan"}}}
        "202":
          description: The removal is stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/Removal"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/removals/{id}:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetRemoval
      summary: A removal and its progress
      security: [{admin: []}]
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The removal.
          content: {application/json: {schema: {$ref: "#/components/schemas/Removal"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/removals/{id}/undo:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostRemovalUndo
      summary: Undo a removal
      description: Brings back the placements, the earlier bans and the reports, and opens the network. Repeating the request changes nothing more.
      security: [{admin: []}]
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/Operator"}
        - {$ref: "#/components/parameters/PreviewRect"}
        - {$ref: "#/components/parameters/Shrink"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [dry_run]
              additionalProperties: false
              properties:
                dry_run: {type: boolean, description: "Report what would happen, and change nothing."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: What would happen.
          content: {application/json: {schema: {$ref: "#/components/schemas/RemovalPlan"}}}
        "202":
          description: The undo is stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/Removal"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/moderators/undo:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostModeratorUndo
      summary: Undo what a moderator did
      description: >-
        Reverses the user's rollbacks, removals, undos, bans, lifted bans and closed reports since a time. The user may have lost the role already.
        The work continues after the answer. Repeating the request changes nothing more.
      security: [{admin: []}]
      parameters:
        - {$ref: "#/components/parameters/Operator"}
        - {$ref: "#/components/parameters/PreviewRect"}
        - {$ref: "#/components/parameters/Shrink"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [user, since_ms, dry_run]
              additionalProperties: false
              properties:
                user: {type: string}
                since_ms: {type: integer, format: int64, description: Unix milliseconds in the past.}
                dry_run: {type: boolean, description: "Report what would happen, and change nothing."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: What would happen.
          content: {application/json: {schema: {$ref: "#/components/schemas/ModeratorUndo"}}}
        "202":
          description: The undo is stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/ModeratorUndo"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/painters:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetPainters
      summary: Who painted in a rectangle
      security: [{admin: []}]
      parameters:
        - {name: rect, in: query, required: true, description: "X,Y,WIDTH,HEIGHT", schema: {type: string}}
        - {name: since, in: query, description: Unix milliseconds., schema: {type: integer, format: int64, default: 0}}
        - {name: until, in: query, description: Leave out the placements after this time., schema: {type: integer, format: int64}}
        - {name: q, in: query, description: Only people whose name contains this text., schema: {type: string}}
        - {name: network, in: query, description: Only the people of this group., schema: {type: string}}
        - {name: colour, in: query, description: Count only the placements of this colour., schema: {type: integer, minimum: 0, maximum: 255}}
        - {name: joined_since, in: query, description: Only people who joined at this time or later., schema: {type: integer, format: int64}}
        - {name: joined_until, in: query, description: "Only people who joined up to this time, or at an unknown time.", schema: {type: integer, format: int64}}
        - {name: offset, in: query, description: How many people to skip., schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 5000, default: 500}}
      responses:
        "200":
          description: A page of people, those with the most visible tiles first. The order changes while people paint there.
          content: {application/json: {schema: {$ref: "#/components/schemas/Painters"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/parties:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetParties
      summary: A picture of each party that has painted at a spot
      security: [{admin: []}]
      parameters:
        - {name: report, in: query, description: The ID of a report about a tile. The party of that tile comes first., schema: {type: string}}
        - {name: tile, in: query, description: "Instead of a report: X,Y. Each party is then one painter of that tile, the latest first.", schema: {type: string}}
        - {name: removal, in: query, description: "Instead of a report: the ID of a removal. The answer has at most one party: those who still paint like its users.", schema: {type: string}}
      responses:
        "200":
          description: The parties. Their order says nothing about guilt. Nothing has changed.
          content: {application/json: {schema: {$ref: "#/components/schemas/Parties"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/pictures:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostPictures
      summary: A picture of each user's own tiles
      security: [{admin: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PicturesRequest"}}}
      responses:
        "200":
          description: One picture for each user. Those without tiles come first, then those who differ most from the rest. Nothing has changed.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/PersonPicture"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/raid:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetRaid
      summary: Who may belong to the painter of one placement
      security: [{admin: []}]
      parameters:
        - {name: report, in: query, description: The ID of a report about a tile., schema: {type: string}}
        - {name: placement, in: query, description: "Instead of a report: X,Y,TIME, with the exact time in Unix milliseconds.", schema: {type: string}}
        - {name: removal, in: query, description: "Instead of a report: the ID of a removal. The answer has at most one crowd: those who have since painted like its users did in the last 10 minutes.", schema: {type: string}}
      responses:
        "200":
          description: Suggestions for a removal. Nothing has changed.
          content: {application/json: {schema: {$ref: "#/components/schemas/Raid"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/activity:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetActivity
      summary: What players have done in the last minutes
      security: [{admin: []}]
      responses:
        "200":
          description: The activity on the whole board.
          content: {application/json: {schema: {$ref: "#/components/schemas/Activity"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/timing:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetTiming
      summary: The timing of players, beside an ordinary player's
      security: [{admin: []}]
      parameters:
        - {name: user, in: query, description: "A name or an ID. Without it, the answer has up to 30 of the busiest players.", schema: {type: string}}
      responses:
        "200":
          description: Facts that help to tell programs from people. Nothing has changed.
          content: {application/json: {schema: {$ref: "#/components/schemas/Timing"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/reports:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetReports
      summary: Players' reports
      security: [{admin: []}]
      responses:
        "200":
          description: The open reports and then the latest 200 closed ones, each newest first.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Report"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/reports/{id}:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostReport
      summary: Close a report
      security: [{admin: []}]
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [state]
              additionalProperties: false
              properties:
                state: {type: string, enum: [settled, dismissed]}
                rollback: {type: string, description: "With settled, the ID of a rollback or a removal that you have made near the tile since the report. Its undo reopens the report."}
                by: {type: string}
      responses:
        "200":
          description: The closed report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Report"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/groups:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetGroups
      summary: The largest groups
      security: [{admin: []}]
      parameters:
        - {name: search, in: query, description: "Only groups with this ID, or with this text in their name.", schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Groups"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/groups/{group}:
    servers: [{url: "http://localhost:8081"}]
    parameters: [{$ref: "#/components/parameters/Group"}]
    get:
      tags: [operators]
      operationId: adminGetGroup
      summary: A group with its authors
      security: [{admin: []}]
      responses:
        "200":
          description: The group.
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupDetails"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [operators]
      operationId: adminDeleteGroup
      summary: Remove a group
      description: >-
        It also settles the reports about the group.
      security: [{admin: []}]
      parameters:
        - {name: by, in: query, schema: {type: string}}
        - {name: why, in: query, schema: {$ref: "#/components/schemas/Why"}}
        - {$ref: "#/components/parameters/Operator"}
      responses:
        "204": {description: The group is removed.}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/groups/{group}/restore:
    servers: [{url: "http://localhost:8081"}]
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      tags: [operators]
      operationId: adminPostGroupRestore
      summary: Undo the removal of a group
      description: 404 if its founder has dissolved it, and 409 refused if a removal of players hides it. A repeat changes nothing.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/GroupRestore"}}
      responses:
        "204": {description: The removal is undone.}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/groups/{group}/name:
    servers: [{url: "http://localhost:8081"}]
    parameters: [{$ref: "#/components/parameters/Group"}]
    put:
      tags: [operators]
      operationId: adminPutGroupName
      summary: Rename a group
      description: It also settles the reports about the old name. 409 name_taken if another group's name looks like the new one.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/GroupRename"}}
      responses:
        "204": {description: The group is renamed.}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/groups/{group}/founder:
    servers: [{url: "http://localhost:8081"}]
    parameters: [{$ref: "#/components/parameters/Group"}]
    put:
      tags: [operators]
      operationId: adminPutGroupFounder
      summary: Hand a group over to another founder
      description: >-
        The player must edit or follow the group, have a name, and not be banned; otherwise 409 refused.
        The previous founder stays an editor, if the group has room. A repeat changes nothing.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/GroupHandOver"}}
      responses:
        "204": {description: The player is the founder.}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/groups/{group}/templates/{template}:
    servers: [{url: "http://localhost:8081"}]
    parameters:
      - {$ref: "#/components/parameters/Group"}
      - {name: template, in: path, required: true, schema: {type: string}}
    delete:
      tags: [operators]
      operationId: adminDeleteTemplate
      summary: Delete one of a group's templates
      description: It also settles the reports about the template.
      security: [{admin: []}]
      parameters:
        - {name: by, in: query, schema: {type: string}}
        - {name: why, in: query, schema: {$ref: "#/components/schemas/Why"}}
        - {$ref: "#/components/parameters/Operator"}
      responses:
        "204": {description: The template is deleted.}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/jobs:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetJobs
      summary: Running and recently finished jobs
      security: [{admin: []}]
      responses:
        "200":
          description: The jobs.
          content:
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Job"}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/refresh:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostRefresh
      summary: Tell this node's 2017 clients to reload
      security: [{admin: []}]
      responses:
        "204": {description: The refresh was sent.}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/openapi.yaml:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetOpenapi
      summary: This document, with the addresses of both listeners
      security: [{admin: []}]
      responses:
        "200": {description: The document., content: {application/yaml: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/status:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetStatus
      summary: The node's status
      security: [{admin: []}]
      responses:
        "200":
          description: The status.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Status"}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/cluster:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetCluster
      summary: The cluster as this node sees it
      security: [{admin: []}]
      responses:
        "200":
          description: The nodes.
          content:
            application/json: {schema: {$ref: "#/components/schemas/ClusterReport"}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/cluster/balance:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminPlanBalance
      summary: The plan that would even out the load of the nodes
      security: [{admin: []}]
      responses:
        "200":
          description: The plan. Nothing has changed.
          content:
            application/json: {schema: {$ref: "#/components/schemas/BalancePlan"}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [operators]
      operationId: adminBalance
      summary: Carry out a plan
      description: A plan for an older version of the settings gets 409.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [plan]
              additionalProperties: false
              properties:
                plan: {$ref: "#/components/schemas/BalancePlan"}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "204": {description: "The new layout is stored, and the surplus sessions begin to reconnect."}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/cluster/drain:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminDrainNode
      summary: Make this node hand over its partitions, close its sessions and exit
      security: [{admin: []}]
      responses:
        "202":
          description: The drain has started.
          content:
            application/json: {schema: {type: object, required: [draining], additionalProperties: false, properties: {draining: {type: boolean}}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/regions/map:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetRegionMap
      summary: The operators' page, a live map of the regions
      description: >-
        This route and those below it also take the admin token as the password of HTTP Basic authentication, with any
        user name.
      security: [{admin: []}]
      responses:
        "200": {description: The page., content: {text/html: {}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/regions/map/state:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetMapState
      summary: What the operators' page shows
      security: [{admin: []}]
      responses:
        "200":
          description: The state.
          content:
            application/json: {schema: {$ref: "#/components/schemas/MapState"}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/regions/map/board.png:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetMapPicture
      summary: A picture of the whole board, scaled down like the overview
      security: [{admin: []}]
      responses:
        "200": {description: The picture., content: {image/png: {schema: {$ref: "#/components/schemas/Bytes"}}}}
        "304": {description: The picture has not changed.}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/regions/map/actions:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostMapAction
      summary: Change regions, balance the cluster, or drain any node
      security: [{admin: []}]
      parameters:
        - name: Placed-Page
          in: header
          required: true
          description: Any value. A request without it, or from another site, gets 403.
          schema: {type: string}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/MapAction"}}
      responses:
        "204": {description: "The change is stored, or the drain has started."}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/regions:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetRegions
      summary: The board's regions, row by row
      security: [{admin: []}]
      responses:
        "200":
          description: The regions.
          content:
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/RegionReport"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [operators]
      operationId: adminChangeRegions
      summary: Split, merge or move the regions that overlap an area
      description: An impossible change gets 422. A node that cannot run regions gets 409, as does any change during an upgrade.
      security: [{admin: []}]
      parameters: [{$ref: "#/components/parameters/Operator"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [action, area]
              additionalProperties: false
              properties:
                action: {$ref: "#/components/schemas/RegionAction"}
                area: {$ref: "#/components/schemas/Rect"}
                node: {type: string, description: "For move: the address of a node that serves. Without it, the hash chooses again."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: The settings with the new layout.
          content:
            application/json: {schema: {$ref: "#/components/schemas/SettingsRecord"}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/tiles/{x}/{y}/history:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetTileHistory
      summary: "A tile's placements, also those that were rolled back"
      security: [{admin: []}]
      parameters:
        - {name: x, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 9999}}
        - {name: y, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 9999}}
        - {$ref: "#/components/parameters/Page"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200": {$ref: "#/components/responses/WholeHistory"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/users/{user}/history:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetUserHistory
      summary: "A user's placements, also those that were rolled back"
      security: [{admin: []}]
      parameters:
        - {name: user, in: path, required: true, schema: {$ref: "#/components/schemas/UserName"}}
        - {$ref: "#/components/parameters/Page"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200": {$ref: "#/components/responses/WholeHistory"}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/past/board:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetPastBoard
      summary: "The board as it really was at a time, packed"
      security: [{admin: []}]
      parameters:
        - {name: at_ms, in: query, required: true, description: Unix milliseconds., schema: {type: integer, format: int64, minimum: 0}}
        - {$ref: "#/components/parameters/AnyRect"}
        - {$ref: "#/components/parameters/Shrink"}
      responses:
        "200": {description: The board., headers: {Placed-Shrink: {$ref: "#/components/headers/Shrink"}}, content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/past/board.png:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetPastBoardPng
      summary: "An area as it really was at a time"
      security: [{admin: []}]
      parameters:
        - {name: at_ms, in: query, required: true, description: Unix milliseconds., schema: {type: integer, format: int64, minimum: 0}}
        - {$ref: "#/components/parameters/AnyRect"}
        - {$ref: "#/components/parameters/Shrink"}
      responses:
        "200": {description: The picture., headers: {Placed-Shrink: {$ref: "#/components/headers/Shrink"}}, content: {image/png: {schema: {$ref: "#/components/schemas/Bytes"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/export:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: adminGetExport
      summary: The history of the board, or a picture of it
      description: >-
        Streams the export (data.md).
        The trailer Placed-Placements has the number of placements, and is missing if the stream was cut short.
        The status is 409 while another export runs. Unless names is set, keyed hashes replace user names.
      security: [{admin: []}]
      parameters:
        - {name: format, in: query, schema: {type: string, enum: [csv, ndjson, png, gif], default: csv}}
        - {name: from, in: query, description: Placements at this time or later; Unix milliseconds., schema: {type: integer, format: int64}}
        - {name: to, in: query, description: Placements before this time; Unix milliseconds., schema: {type: integer, format: int64}}
        - {name: rect, in: query, description: "X,Y,WIDTH,HEIGHT", schema: {type: string}}
        - {name: scale, in: query, description: "For png and gif, the side of a tile in pixels. An enlarged image has at most 4,096 pixels a side.", schema: {type: integer, minimum: 1, default: 1}}
        - {name: names, in: query, description: Export real names instead of hashes., schema: {type: boolean, default: false}}
        - {name: public, in: query, description: "Leave out hidden events, tiles that never opened, and what was rolled back. A gif always does, a png does by default, and csv and ndjson do not.", schema: {type: boolean}}
        - {name: Placed-Pseudonym-Key, in: header, description: "Key of the hashes in hexadecimal, at least 16 bytes; otherwise a random one.", schema: {type: string}}
      responses:
        "200":
          description: The export.
          content:
            application/x-ndjson: {schema: {$ref: "#/components/schemas/Bytes"}}
            image/png: {schema: {$ref: "#/components/schemas/Bytes"}}
            image/gif: {schema: {$ref: "#/components/schemas/Bytes"}}
            text/csv: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /admin/v1/verify:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: adminPostVerify
      summary: Replay all journals and check the invariants
      description: Streams lines of JSON, each a VerifyLine. The last one has the report or the error.
      security: [{admin: []}]
      responses:
        "200":
          description: Progress, then the report.
          content:
            application/x-ndjson:
              schema: {type: string, format: binary, contentMediaType: application/x-ndjson, contentSchema: {type: array, items: {$ref: "#/components/schemas/VerifyLine"}}}
        default: {$ref: "#/components/responses/Problem"}
  /debug/pprof/:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: pprofIndex
      summary: The index of Go profiles; append a name to fetch one
      security: [{admin: []}]
      responses:
        "200": {description: "The list, or a profile.", content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}, text/html: {schema: {type: string}}, text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /debug/pprof/cmdline:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: pprofCmdline
      summary: The command line
      security: [{admin: []}]
      responses:
        "200": {description: The arguments., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /debug/pprof/profile:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: pprofProfile
      summary: A CPU profile
      security: [{admin: []}]
      parameters: [{name: seconds, in: query, schema: {type: integer, minimum: 1, default: 30}}]
      responses:
        "200": {description: The profile., content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /debug/pprof/symbol:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: pprofSymbol
      summary: Names of program counters
      security: [{admin: []}]
      responses:
        "200": {description: The names., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [operators]
      operationId: pprofSymbolPost
      summary: Names of program counters
      security: [{admin: []}]
      responses:
        "200": {description: The names., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /debug/pprof/trace:
    servers: [{url: "http://localhost:8081"}]
    get:
      tags: [operators]
      operationId: pprofTrace
      summary: An execution trace
      security: [{admin: []}]
      parameters: [{name: seconds, in: query, schema: {type: number, minimum: 0, default: 1}}]
      responses:
        "200": {description: The trace., content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /debug/free-memory:
    servers: [{url: "http://localhost:8081"}]
    post:
      tags: [operators]
      operationId: freeMemory
      summary: Collect garbage and give memory back to the system
      security: [{admin: []}]
      responses:
        "204": {description: Done.}
        default: {$ref: "#/components/responses/Problem"}

  # BEGIN GENERATED. "make generate" copies these paths from /admin/v1. Do not edit them.
  /api/v1/desk/settings:
    get:
      tags: [desk]
      operationId: deskGetSettings
      summary: The newest settings (moderator)
      security: [{cookie: []}, {token: []}]
      responses:
        "200":
          description: The settings, with who made them, when and why.
          content:
            application/json: {schema: {$ref: "#/components/schemas/SettingsRecord"}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      tags: [desk]
      operationId: deskPutSettings
      summary: Change settings (moderator)
      description: >-
        Send all settings or a patch, with the version that the change is based on. 409 conflict includes the newest settings; 422 settings lists every invalid value.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/SettingsChange"}}
      responses:
        "200":
          description: The new settings.
          content:
            application/json: {schema: {$ref: "#/components/schemas/SettingsRecord"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/attachments/{kind}:
    post:
      tags: [desk]
      operationId: deskPostAttachment
      summary: Store rules, links, a logo or blocked words (host)
      description: >-
        The body is the file, of at most 10 MiB, or 32 MiB for a logo. Rules are plain text of at most 4000 characters. Links are a JSON list of 1 to 5 EventLink. A logo is PNG, JPEG, GIF or WebP of at most 64 megapixels, and is stored as a PNG of at most 512x256 pixels. An invalid file gets 422. Players see nothing until a change of the settings names the ID as rules_id, links_id or logo_id. Blocked words are plain text with at most 20,000 words, for blocked_words_id. Players never see them.
      security: [{cookie: []}, {token: []}]
      parameters: [{$ref: "#/components/parameters/AttachmentKind"}]
      requestBody: {required: true, content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}}}
      responses:
        "200": {$ref: "#/components/responses/Attached"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/palette/parse:
    post:
      tags: [desk]
      operationId: deskParsePalette
      summary: Read the colours in a palette file (host)
      description: The body is a file of at most 1 MiB, in a format that docs/data.md lists. Nothing changes. An invalid file gets 422.
      security: [{cookie: []}, {token: []}]
      requestBody: {required: true, content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}}}
      responses:
        "200": {$ref: "#/components/responses/ParsedPalette"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/invites/parse:
    post:
      tags: [desk]
      operationId: deskParseGuestList
      summary: Read the names in a pasted list or table (host)
      description: Nothing changes. A list gets 400 if a line but the headings would be left out, or if it has more than 250 names.
      security: [{cookie: []}, {token: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ListText"}}}}
      responses:
        "200": {$ref: "#/components/responses/ListedGuests"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/invites/preview:
    post:
      tags: [desk]
      operationId: deskPreviewGuestList
      summary: Show the names in a pasted list or table, and every line that is left out (host)
      description: Nothing changes. A list with more than 250 names or 2,000 lines gets 413.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/PastedGuests"}}
      responses:
        "200": {$ref: "#/components/responses/GuestsPreview"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/blocked-words:
    get:
      tags: [desk]
      operationId: deskGetBlockedWords
      summary: The words that players may not use in names (host)
      security: [{cookie: []}, {token: []}]
      responses:
        "200": {$ref: "#/components/responses/BlockedWords"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/blocked-words/names:
    get:
      tags: [desk]
      operationId: deskGetBlockedNames
      summary: The existing names that have a blocked word (host)
      security: [{cookie: []}, {token: []}]
      responses:
        "200": {$ref: "#/components/responses/BlockedNames"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/blocked-words/preview:
    post:
      tags: [desk]
      operationId: deskPreviewBlockedWords
      summary: Show the words in a pasted list, and try a name against them (host)
      description: Nothing changes. A list with more than 20,000 words gets 413, and one with more than 1,000 unusable entries gets 400.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/PastedWords"}}
      responses:
        "200": {$ref: "#/components/responses/WordsPreview"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/people:
    get:
      tags: [desk]
      operationId: deskGetPeople
      summary: Search the people who own a name (moderator)
      description: >-
        A page has up to 50 people, and looks at up to 100,000. So it may be empty although another follows. The first page begins with those whose current or former name looks like the whole text. Moderators get no links.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: search, in: query, description: A part of the name. Case does not matter., schema: {type: string}}
        - {name: invited, in: query, description: "With false, only players who can sign in without an invite or a role.", schema: {type: boolean}}
        - {name: page, in: query, description: The `next` of the page before., schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/People"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/people/rename:
    post:
      tags: [desk]
      operationId: deskPostRename
      summary: Give a player another name (moderator)
      description: The old name leaves all public answers within a second, and stays reserved. 409 name_taken if the new one is not free.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/PersonChange"}}
      responses:
        "200": {$ref: "#/components/responses/PersonChanged"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/people/erase:
    post:
      tags: [desk]
      operationId: deskPostErase
      summary: Erase a player (host)
      description: This cannot be undone (privacy.md). 409 refused for the only host.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/PersonChange"}}
      responses:
        "200": {$ref: "#/components/responses/PersonChanged"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/people/link:
    post:
      tags: [desk]
      operationId: deskPostNewLink
      summary: Replace a player's link (host)
      description: >-
        The old link, its tokens and its password end. The player keeps name and tiles, and their role unless the old link was revoked or has expired. With auth jwt and proxy, it lets a player in again whom /invites/revoke has signed out, and the answer has no link.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/PersonChange"}}
      responses:
        "200": {$ref: "#/components/responses/NewLink"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/invites:
    get:
      tags: [desk]
      operationId: deskGetInvites
      summary: All invites, in the order in which they were made (host)
      description: 409 refused with auth jwt and proxy, and if the list would have more than 100,000 entries. /people has no such limit.
      security: [{cookie: []}, {token: []}]
      parameters: [{$ref: "#/components/parameters/Claims"}]
      responses:
        "200": {$ref: "#/components/responses/Invites"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [desk]
      operationId: deskPostInvites
      summary: Create invites atomically (host)
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                count: {type: integer, minimum: 1, maximum: 250, description: Number of unnamed invites.}
                names: {type: array, maxItems: 250, description: "One invite for each, instead of count.", items: {$ref: "#/components/schemas/UserName"}}
                expires_ms: {type: integer, format: int64, description: Unix milliseconds. Omit it for no expiry.}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "201": {$ref: "#/components/responses/Invites"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/moderators:
    get:
      tags: [desk]
      operationId: deskGetModerators
      summary: Everybody who has a role (host)
      security: [{cookie: []}, {token: []}]
      responses:
        "200": {$ref: "#/components/responses/Invites"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [desk]
      operationId: deskPostModerator
      summary: Give or remove a role (host)
      description: "A name that is in use gets its first role only with existing or new_link; otherwise 409 name_taken."
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, role]
              additionalProperties: false
              properties:
                name: {$ref: "#/components/schemas/UserName"}
                role: {type: string, enum: [moderator, host, ""], description: Empty removes the role.}
                existing: {type: boolean, description: The player who has the name gets the role.}
                new_link: {type: boolean, description: Issue a new sign-in link for the name. The old link and its sign-ins are revoked.}
                expires_ms: {type: integer, format: int64, description: "When the new link expires, in Unix milliseconds."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: The invite that reserves the name.
          content: {application/json: {schema: {$ref: "#/components/schemas/Invite"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/finished-events:
    get:
      tags: [desk]
      operationId: deskGetFinishedEvents
      summary: The events before the current one (moderator)
      security: [{cookie: []}, {token: []}]
      responses:
        "200":
          description: The events, oldest first.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/FinishedEvent"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/finished-events/{event}:
    post:
      tags: [desk]
      operationId: deskPostFinishedEvent
      summary: Correct a finished event's title, hide the event, or show it again (host)
      description: A hidden event's atlas and its past boards answer 404. A field that is left out stays as it is.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: event, in: path, required: true, schema: {type: integer, minimum: 1}}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/EventCorrection"}}}
      responses:
        "200":
          description: The corrected event.
          content: {application/json: {schema: {$ref: "#/components/schemas/FinishedEvent"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/finished-events/{event}/{file}:
    get:
      tags: [desk]
      operationId: deskGetFinishedEventFile
      summary: A file of a finished event's atlas, even if the event is hidden (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: event, in: path, required: true, schema: {type: integer, minimum: 1}}
        - {name: file, in: path, required: true, description: "Such as index.html, board.png or event.zip.", schema: {type: string}}
      responses:
        "200": {description: The file., content: {"*/*": {schema: {$ref: "#/components/schemas/Bytes"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/next-event:
    post:
      tags: [desk]
      operationId: deskPostNextEvent
      summary: End the event and clear the board (host)
      description: >-
        Closes the board and its open reports, and removes the plan, the announcement and the protected areas. Then it starts a job that clears the board. Open the board again when that job is done. The status is 409 if the board has not opened since the last event ended.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ends]
              additionalProperties: false
              properties:
                ends: {type: integer, description: "The number of the current event. Any other gets 409, so a repeated request does no harm."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "202":
          description: The job has started.
          content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/room:
    get:
      tags: [desk]
      operationId: deskGetRoom
      summary: The room code (host)
      security: [{cookie: []}, {token: []}]
      responses:
        "200": {$ref: "#/components/responses/Room"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [desk]
      operationId: deskPostRoom
      summary: Make a new room code, or turn it off (host)
      description: "Nobody is signed out. The answer is 409 refused without auth open or accounts, or if a private board would lose its only lock."
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: ["on"]
              additionalProperties: false
              properties:
                "on": {type: boolean}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200": {$ref: "#/components/responses/Room"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/invites/revoke:
    post:
      tags: [desk]
      operationId: deskPostInvitesRevoke
      summary: Revoke invites and sign players out, atomically (host)
      description: >-
        Their users' sessions end, on every node within a second. 404 if one does not exist. A name may also be that of a player without a link, whom the board has seen: an anonymous one, or a user of auth jwt or proxy. The latter stay out until /people/link lets them in.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [invites]
              additionalProperties: false
              properties:
                invites: {type: array, minItems: 1, maxItems: 250, description: "IDs, users' names or links.", items: {type: string}}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200": {$ref: "#/components/responses/Invites"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/bans:
    get:
      tags: [desk]
      operationId: deskGetBans
      summary: Who is banned (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: q, in: query, description: "Only bans with this text in the user's name, in by, or in a note, in any case.", schema: {type: string}}
        - {name: active, in: query, description: 1 leaves out lifted and ended bans., schema: {type: integer, enum: [0, 1], default: 0}}
        - {name: offset, in: query, description: How many bans to skip., schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, description: More bans may follow a full page., schema: {type: integer, minimum: 1, maximum: 10000, default: 10000}}
      responses:
        "200":
          description: The bans.
          content:
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Ban"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [desk]
      operationId: deskPostBan
      summary: Ban a user (moderator)
      description: >-
        The name must be exact. For an anonymous user, the short name on the page ("anon xk67") is enough if it is unique. The response has the full name. Unbans and rollbacks resolve names in the same way.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [user]
              additionalProperties: false
              properties:
                user: {$ref: "#/components/schemas/UserName"}
                until_ms: {type: integer, format: int64, description: Unix milliseconds. Omit it for a permanent ban.}
                unseen: {type: boolean, description: Allow a user that the board has never seen. Otherwise that gets 409.}
                shorten: {type: boolean, description: "Replace a ban that ends later. Without it, the desk's route keeps that ban and answers with its end. Operators always replace it."}
                reason: {type: string, description: "What the user reads about the ban. It has at most 299 bytes, together with why."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200": {$ref: "#/components/responses/BanSet"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/bans/{user}:
    delete:
      tags: [desk]
      operationId: deskDeleteBan
      summary: Lift a ban (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: user, in: path, required: true, schema: {$ref: "#/components/schemas/UserName"}}
        - {name: why, in: query, schema: {$ref: "#/components/schemas/Why"}}
      responses:
        "200": {$ref: "#/components/responses/BanSet"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/backup:
    post:
      tags: [desk]
      operationId: deskPostBackup
      summary: The whole board in one archive (host)
      description: >-
        A consistent snapshot as a tar archive, with manifest.json first and SHA256SUMS last. A failure midway aborts the connection. The archive has the session key if an operator or a party's host asks for it. The status is 409 on an edge, while another backup runs, or if the node's disk is nearly full. A board on Cassandra is copied before the first byte is sent, which can take minutes.
      security: [{cookie: []}, {token: []}]
      responses:
        "200":
          description: The archive.
          content:
            application/x-tar: {schema: {$ref: "#/components/schemas/Bytes"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/stamp:
    post:
      tags: [desk]
      operationId: deskPostStamp
      summary: Put a picture on the board (host)
      description: >-
        Starts one job, which can be undone like a clear. Each tile gets the nearest colour that is not closed. Tiles under transparent pixels stay. It works on a closed board and in protected areas. A stamp of more than 1,000,000 tiles, or one that does not fit on the board, gets 409.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [picture, dry_run]
              additionalProperties: false
              properties:
                picture: {type: string, description: "A PNG, JPEG, GIF or WebP file of at most 32 MB and 64 megapixels, base64."}
                x: {type: integer, description: The column of the top left corner.}
                y: {type: integer, description: Its row.}
                width: {type: integer, description: "The width in tiles. Without it, each pixel is a tile."}
                protect: {type: boolean, description: Protect the picture's rectangle before the tiles are written.}
                dry_run: {type: boolean, description: "Report what would happen, and change nothing."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: What would happen.
          content:
            application/json: {schema: {$ref: "#/components/schemas/RollbackPlan"}}
        "202":
          description: The job has started.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Job"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/rollback:
    post:
      tags: [desk]
      operationId: deskPostRollback
      summary: Revert placements (moderator)
      description: >-
        Reverts placements since a time, selected by user, rectangle or both. With undo, it reverts a job instead. Each tile then shows its newest remaining placement, so later work by others stays. Send either undo, or since_ms with at least one of user, users and rect.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/PreviewRect"}
        - {$ref: "#/components/parameters/Shrink"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [dry_run]
              additionalProperties: false
              properties:
                user: {type: string, description: Added to users.}
                users: {type: array, items: {type: string}, maxItems: 50}
                rect: {$ref: "#/components/schemas/Rect"}
                since_ms: {type: integer, format: int64, description: Unix milliseconds in the past.}
                until_ms: {type: integer, format: int64, description: Keep the placements after this time.}
                undo: {type: string, description: The ID of the job to revert.}
                dry_run: {type: boolean, description: "Report what would happen, and change nothing."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: What would happen.
          content:
            application/json: {schema: {$ref: "#/components/schemas/RollbackPlan"}}
        "202":
          description: The job has started.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Job"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/removals:
    post:
      tags: [desk]
      operationId: deskPostRemoval
      summary: Ban and roll back many users (moderator)
      description: >-
        Bans the users, reverts their placements, and can close their network to newcomers for a day. It leaves out moderators and hosts. The work continues after the answer. Repeating the request gives the same removal, and completes it if it was interrupted. A request for much the same users within 10 minutes joins that removal too, unless one of them was unbanned in between. With a new Idempotency-Key, it joins a finished removal only while its users are banned.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/PreviewRect"}
        - {$ref: "#/components/parameters/Shrink"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RemovalRequest"}}}
      responses:
        "200":
          description: What would happen.
          content: {application/json: {schema: {$ref: "#/components/schemas/RemovalPlan"}}}
        "202":
          description: The removal is stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/Removal"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/removals/{id}:
    get:
      tags: [desk]
      operationId: deskGetRemoval
      summary: A removal and its progress (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The removal.
          content: {application/json: {schema: {$ref: "#/components/schemas/Removal"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/removals/{id}/undo:
    post:
      tags: [desk]
      operationId: deskPostRemovalUndo
      summary: Undo a removal (moderator)
      description: Brings back the placements, the earlier bans and the reports, and opens the network. Repeating the request changes nothing more.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/PreviewRect"}
        - {$ref: "#/components/parameters/Shrink"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [dry_run]
              additionalProperties: false
              properties:
                dry_run: {type: boolean, description: "Report what would happen, and change nothing."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: What would happen.
          content: {application/json: {schema: {$ref: "#/components/schemas/RemovalPlan"}}}
        "202":
          description: The undo is stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/Removal"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/moderators/undo:
    post:
      tags: [desk]
      operationId: deskPostModeratorUndo
      summary: Undo what a moderator did (host)
      description: >-
        Reverses the user's rollbacks, removals, undos, bans, lifted bans and closed reports since a time. The user may have lost the role already. The work continues after the answer. Repeating the request changes nothing more.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/PreviewRect"}
        - {$ref: "#/components/parameters/Shrink"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [user, since_ms, dry_run]
              additionalProperties: false
              properties:
                user: {type: string}
                since_ms: {type: integer, format: int64, description: Unix milliseconds in the past.}
                dry_run: {type: boolean, description: "Report what would happen, and change nothing."}
                by: {type: string}
                why: {$ref: "#/components/schemas/Why"}
      responses:
        "200":
          description: What would happen.
          content: {application/json: {schema: {$ref: "#/components/schemas/ModeratorUndo"}}}
        "202":
          description: The undo is stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/ModeratorUndo"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/painters:
    get:
      tags: [desk]
      operationId: deskGetPainters
      summary: Who painted in a rectangle (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: rect, in: query, required: true, description: "X,Y,WIDTH,HEIGHT", schema: {type: string}}
        - {name: since, in: query, description: Unix milliseconds., schema: {type: integer, format: int64, default: 0}}
        - {name: until, in: query, description: Leave out the placements after this time., schema: {type: integer, format: int64}}
        - {name: q, in: query, description: Only people whose name contains this text., schema: {type: string}}
        - {name: network, in: query, description: Only the people of this group., schema: {type: string}}
        - {name: colour, in: query, description: Count only the placements of this colour., schema: {type: integer, minimum: 0, maximum: 255}}
        - {name: joined_since, in: query, description: Only people who joined at this time or later., schema: {type: integer, format: int64}}
        - {name: joined_until, in: query, description: "Only people who joined up to this time, or at an unknown time.", schema: {type: integer, format: int64}}
        - {name: offset, in: query, description: How many people to skip., schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 5000, default: 500}}
      responses:
        "200":
          description: A page of people, those with the most visible tiles first. The order changes while people paint there.
          content: {application/json: {schema: {$ref: "#/components/schemas/Painters"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/parties:
    get:
      tags: [desk]
      operationId: deskGetParties
      summary: A picture of each party that has painted at a spot (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: report, in: query, description: The ID of a report about a tile. The party of that tile comes first., schema: {type: string}}
        - {name: tile, in: query, description: "Instead of a report: X,Y. Each party is then one painter of that tile, the latest first.", schema: {type: string}}
        - {name: removal, in: query, description: "Instead of a report: the ID of a removal. The answer has at most one party: those who still paint like its users.", schema: {type: string}}
      responses:
        "200":
          description: The parties. Their order says nothing about guilt. Nothing has changed.
          content: {application/json: {schema: {$ref: "#/components/schemas/Parties"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/pictures:
    post:
      tags: [desk]
      operationId: deskPostPictures
      summary: A picture of each user's own tiles (moderator)
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PicturesRequest"}}}
      responses:
        "200":
          description: One picture for each user. Those without tiles come first, then those who differ most from the rest. Nothing has changed.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/PersonPicture"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/raid:
    get:
      tags: [desk]
      operationId: deskGetRaid
      summary: Who may belong to the painter of one placement (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: report, in: query, description: The ID of a report about a tile., schema: {type: string}}
        - {name: placement, in: query, description: "Instead of a report: X,Y,TIME, with the exact time in Unix milliseconds.", schema: {type: string}}
        - {name: removal, in: query, description: "Instead of a report: the ID of a removal. The answer has at most one crowd: those who have since painted like its users did in the last 10 minutes.", schema: {type: string}}
      responses:
        "200":
          description: Suggestions for a removal. Nothing has changed.
          content: {application/json: {schema: {$ref: "#/components/schemas/Raid"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/activity:
    get:
      tags: [desk]
      operationId: deskGetActivity
      summary: What players have done in the last minutes (moderator)
      security: [{cookie: []}, {token: []}]
      responses:
        "200":
          description: The activity on the whole board.
          content: {application/json: {schema: {$ref: "#/components/schemas/Activity"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/timing:
    get:
      tags: [desk]
      operationId: deskGetTiming
      summary: The timing of players, beside an ordinary player's (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: user, in: query, description: "A name or an ID. Without it, the answer has up to 30 of the busiest players.", schema: {type: string}}
      responses:
        "200":
          description: Facts that help to tell programs from people. Nothing has changed.
          content: {application/json: {schema: {$ref: "#/components/schemas/Timing"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/reports:
    get:
      tags: [desk]
      operationId: deskGetReports
      summary: Players' reports (moderator)
      security: [{cookie: []}, {token: []}]
      responses:
        "200":
          description: The open reports and then the latest 200 closed ones, each newest first.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Report"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/reports/{id}:
    post:
      tags: [desk]
      operationId: deskPostReport
      summary: Close a report (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [state]
              additionalProperties: false
              properties:
                state: {type: string, enum: [settled, dismissed]}
                rollback: {type: string, description: "With settled, the ID of a rollback or a removal that you have made near the tile since the report. Its undo reopens the report."}
                by: {type: string}
      responses:
        "200":
          description: The closed report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Report"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/groups:
    get:
      tags: [desk]
      operationId: deskGetGroups
      summary: The largest groups (moderator)
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: search, in: query, description: "Only groups with this ID, or with this text in their name.", schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Groups"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/groups/{group}:
    parameters: [{$ref: "#/components/parameters/Group"}]
    get:
      tags: [desk]
      operationId: deskGetGroup
      summary: A group with its authors (moderator)
      security: [{cookie: []}, {token: []}]
      responses:
        "200":
          description: The group.
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupDetails"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [desk]
      operationId: deskDeleteGroup
      summary: Remove a group (moderator)
      description: >-
        It also settles the reports about the group.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: why, in: query, schema: {$ref: "#/components/schemas/Why"}}
      responses:
        "204": {description: The group is removed.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/groups/{group}/restore:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      tags: [desk]
      operationId: deskPostGroupRestore
      summary: Undo the removal of a group (moderator)
      description: 404 if its founder has dissolved it, and 409 refused if a removal of players hides it. A repeat changes nothing.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/GroupRestore"}}
      responses:
        "204": {description: The removal is undone.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/groups/{group}/name:
    parameters: [{$ref: "#/components/parameters/Group"}]
    put:
      tags: [desk]
      operationId: deskPutGroupName
      summary: Rename a group (moderator)
      description: It also settles the reports about the old name. 409 name_taken if another group's name looks like the new one.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/GroupRename"}}
      responses:
        "204": {description: The group is renamed.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/groups/{group}/founder:
    parameters: [{$ref: "#/components/parameters/Group"}]
    put:
      tags: [desk]
      operationId: deskPutGroupFounder
      summary: Hand a group over to another founder (host)
      description: >-
        The player must edit or follow the group, have a name, and not be banned; otherwise 409 refused. The previous founder stays an editor, if the group has room. A repeat changes nothing.
      security: [{cookie: []}, {token: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/GroupHandOver"}}
      responses:
        "204": {description: The player is the founder.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/groups/{group}/templates/{template}:
    parameters:
      - {$ref: "#/components/parameters/Group"}
      - {name: template, in: path, required: true, schema: {type: string}}
    delete:
      tags: [desk]
      operationId: deskDeleteTemplate
      summary: Delete one of a group's templates (moderator)
      description: It also settles the reports about the template.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: why, in: query, schema: {$ref: "#/components/schemas/Why"}}
      responses:
        "204": {description: The template is deleted.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/jobs:
    get:
      tags: [desk]
      operationId: deskGetJobs
      summary: Running and recently finished jobs (moderator)
      security: [{cookie: []}, {token: []}]
      responses:
        "200":
          description: The jobs.
          content:
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Job"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/tiles/{x}/{y}/history:
    get:
      tags: [desk]
      operationId: deskGetTileHistory
      summary: "A tile's placements, also those that were rolled back (moderator)"
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: x, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 9999}}
        - {name: y, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 9999}}
        - {$ref: "#/components/parameters/Page"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200": {$ref: "#/components/responses/WholeHistory"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/users/{user}/history:
    get:
      tags: [desk]
      operationId: deskGetUserHistory
      summary: "A user's placements, also those that were rolled back (moderator)"
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: user, in: path, required: true, schema: {$ref: "#/components/schemas/UserName"}}
        - {$ref: "#/components/parameters/Page"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200": {$ref: "#/components/responses/WholeHistory"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/past/board:
    get:
      tags: [desk]
      operationId: deskGetPastBoard
      summary: "The board as it really was at a time, packed (moderator)"
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: at_ms, in: query, required: true, description: Unix milliseconds., schema: {type: integer, format: int64, minimum: 0}}
        - {$ref: "#/components/parameters/AnyRect"}
        - {$ref: "#/components/parameters/Shrink"}
      responses:
        "200": {description: The board., headers: {Placed-Shrink: {$ref: "#/components/headers/Shrink"}}, content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/past/board.png:
    get:
      tags: [desk]
      operationId: deskGetPastBoardPng
      summary: "An area as it really was at a time (moderator)"
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: at_ms, in: query, required: true, description: Unix milliseconds., schema: {type: integer, format: int64, minimum: 0}}
        - {$ref: "#/components/parameters/AnyRect"}
        - {$ref: "#/components/parameters/Shrink"}
      responses:
        "200": {description: The picture., headers: {Placed-Shrink: {$ref: "#/components/headers/Shrink"}}, content: {image/png: {schema: {$ref: "#/components/schemas/Bytes"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/desk/export:
    get:
      tags: [desk]
      operationId: deskGetExport
      summary: The history of the board, or a picture of it (host)
      description: >-
        Streams the export (data.md). The trailer Placed-Placements has the number of placements, and is missing if the stream was cut short. The status is 409 while another export runs. Unless names is set, keyed hashes replace user names.
      security: [{cookie: []}, {token: []}]
      parameters:
        - {name: format, in: query, schema: {type: string, enum: [csv, ndjson, png, gif], default: csv}}
        - {name: from, in: query, description: Placements at this time or later; Unix milliseconds., schema: {type: integer, format: int64}}
        - {name: to, in: query, description: Placements before this time; Unix milliseconds., schema: {type: integer, format: int64}}
        - {name: rect, in: query, description: "X,Y,WIDTH,HEIGHT", schema: {type: string}}
        - {name: scale, in: query, description: "For png and gif, the side of a tile in pixels. An enlarged image has at most 4,096 pixels a side.", schema: {type: integer, minimum: 1, default: 1}}
        - {name: names, in: query, description: Export real names instead of hashes., schema: {type: boolean, default: false}}
        - {name: public, in: query, description: "Leave out hidden events, tiles that never opened, and what was rolled back. A gif always does, a png does by default, and csv and ndjson do not.", schema: {type: boolean}}
        - {name: Placed-Pseudonym-Key, in: header, description: "Key of the hashes in hexadecimal, at least 16 bytes; otherwise a random one.", schema: {type: string}}
      responses:
        "200":
          description: The export.
          content:
            application/x-ndjson: {schema: {$ref: "#/components/schemas/Bytes"}}
            image/png: {schema: {$ref: "#/components/schemas/Bytes"}}
            image/gif: {schema: {$ref: "#/components/schemas/Bytes"}}
            text/csv: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  # END GENERATED
components:
  securitySchemes:
    cookie: {type: apiKey, in: cookie, name: placed_session, description: Set at sign-in. The name ends in eight hexadecimal digits that identify the board (placed_session_0f1e2d3c).}
    token: {type: http, scheme: bearer, description: The token from the sign-in response.}
    admin: {type: http, scheme: bearer, description: The admin token.}
    metrics: {type: http, scheme: bearer, description: "The metrics token, valid only for /metrics."}
  parameters:
    AttachmentKind: {name: kind, in: path, required: true, schema: {type: string, enum: [rules, links, logo, blocked_words]}}
    Claims: {name: claims, in: query, description: "false leaves out the names that players have claimed.", schema: {type: boolean}}
    Group: {name: group, in: path, required: true, schema: {$ref: "#/components/schemas/GroupID"}}
    Captcha:
      name: Placed-Captcha
      in: header
      description: >-
        The token of a solved Turnstile widget. A newcomer needs it while the captcha is on.
        A missing, false, expired or used token gets 403 captcha, and so does one from another site. If the node cannot check it, the answer is 503 captcha_unavailable.
      schema: {type: string, maxLength: 2048}
    Room: {name: Placed-Room, in: header, description: Required if the board has a room code. A missing or wrong code gets 403 room., schema: {type: string}}
    IfNoneMatch: {name: If-None-Match, in: header, description: Cached ETags. A match gets 304 without a body., schema: {type: string}}
    ViewRect:
      name: rect
      in: query
      description: >-
        An area as X,Y,WIDTH,HEIGHT in tiles, such as 0,500,1000,1000. Each number is a multiple of 500, without a sign or leading zeros.
        It is cut to the board. If it is absent or empty, the area is the whole board.
      schema: {type: string}
    AnyRect: {name: rect, in: query, description: "The area to show, as X,Y,WIDTH,HEIGHT. It is cut to the board.", schema: {type: string}}
    PreviewRect:
      name: rect
      in: query
      description: >-
        The area that the picture of a dry run shows, as X,Y,WIDTH,HEIGHT. It does not limit the action. By default the picture shows the
        action's rectangle, or only the blocks around the changes if that has over 4,000,000 tiles.
      schema: {type: string}
    Shrink:
      name: shrink
      in: query
      description: >-
        The side of a pixel in tiles. A pixel has the most common colour of its tiles. A result of over 4,000,000 pixels gets 422 board_large.
        If shrink is absent or empty, a picture gets the smallest value that fits.
      schema: {type: integer, enum: [1, 2, 5, 10]}
    Page: {name: page, in: query, description: "The `next` of the previous page.", schema: {type: string}}
    Limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 50}}
    Operator: {name: Placed-Operator, in: header, description: "The operator's name for the audit log. `by` takes precedence.", schema: {type: string}}
  headers:
    ETag: {required: true, schema: {type: string, pattern: '^"[^"]+"$'}}
    PlacedSecond: {description: The body has all changes before this second of the live feed. A 304 has it too., required: true, schema: {type: integer}}
    Shrink: {description: "The side of a pixel in tiles, if the result is scaled down.", schema: {type: integer, enum: [2, 5, 10]}}
    CacheBoard: {required: true, schema: {enum: ["public, max-age=1, stale-while-revalidate=30", "private, no-cache"]}}
  responses:
    Attached:
      description: The attachment is stored.
      content:
        application/json: {schema: {type: object, required: [id], additionalProperties: false, properties: {id: {type: string}}}}
    ListedGuests:
      description: The guests, in the order of the list.
      content:
        application/json: {schema: {type: array, items: {$ref: "#/components/schemas/ListedGuest"}}}
    GuestsPreview:
      description: What the list says.
      content:
        application/json: {schema: {$ref: "#/components/schemas/GuestsPreview"}}
    BlockedWords:
      description: The words, one on each line.
      content:
        application/json: {schema: {$ref: "#/components/schemas/BlockedWords"}}
    WordsPreview:
      description: What the list would block.
      content:
        application/json: {schema: {$ref: "#/components/schemas/WordsPreview"}}
    BlockedNames:
      description: At most 200 names. Groups and templates come first.
      content:
        application/json: {schema: {$ref: "#/components/schemas/BlockedNames"}}
    ParsedPalette:
      description: The colours, in the order of the file.
      content:
        application/json: {schema: {type: array, items: {$ref: "#/components/schemas/PaletteEntry"}}}
    Room:
      description: The code is empty if newcomers need none.
      content:
        application/json:
          schema:
            type: object
            required: [code, link]
            additionalProperties: false
            properties:
              code: {type: string}
              link: {type: string}
              projector_pass: {type: string, description: Only for a host who has a personal link. See /api/v1/projector.}
    Group:
      description: The group.
      content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}
    Groups:
      description: Up to 200 groups, those with the most followers first.
      content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/GroupSummary"}}}}
    NotModified: {description: The client's cached copy is current.}
    Problem:
      description: An error. A browser that navigates to the address gets a page with the same status instead.
      headers: {Cache-Control: {required: true, schema: {const: "private, no-store"}}}
      content:
        application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
    WholeHistory:
      description: One page, with the hidden placements; without `next` it is the last.
      content: {application/json: {schema: {$ref: "#/components/schemas/HistoryPage"}}}
    History:
      description: One page; without `next` it is the last. Any page may be short or empty.
      headers: {Cache-Control: {required: true, schema: {enum: ["public, max-age=1", "private, no-cache"]}}}
      content: {application/json: {schema: {$ref: "#/components/schemas/HistoryPage"}}}
    Wait2017:
      description: Seconds until the next tile, or the form's validation errors.
      content:
        application/json:
          schema:
            anyOf:
              - {$ref: "#/components/schemas/Form2017"}
              - type: object
                required: [wait_seconds]
                additionalProperties: false
                properties:
                  wait_seconds: {type: number, minimum: 0}
    Failure2017:
      description: A refusal as in 2017.
      content:
        application/json:
          schema:
            type: object
            required: [error]
            additionalProperties: false
            properties:
              error: {type: integer, description: The status.}
              wait_seconds: {type: number}
              message: {type: string}
    SignedIn:
      description: The identity. Browsers use the cookie, and programs send the token. A form request gets the 2017 format.
      content:
        application/json:
          schema: {anyOf: [{$ref: "#/components/schemas/SignedIn"}, {$ref: "#/components/schemas/Form2017"}]}
    Invites:
      description: The invites, with links for valid ones.
      content:
        application/json:
          schema: {type: array, items: {$ref: "#/components/schemas/Invite"}}
    People:
      description: One page of people.
      content:
        application/json: {schema: {$ref: "#/components/schemas/PeoplePage"}}
    PersonChanged:
      description: The player's name from now on.
      content:
        application/json:
          schema:
            type: object
            required: [user]
            additionalProperties: false
            properties:
              user: {$ref: "#/components/schemas/UserName"}
              display_name: {$ref: "#/components/schemas/DisplayName"}
              name_stays: {type: boolean, description: "After an erasure: a name is only hidden, and the store and its backups keep it."}
    NewLink:
      description: The player's new entry, with its link.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Invite"}}
    BanSet:
      description: The ban as it is now.
      content:
        application/json:
          schema:
            type: object
            required: [user, until_ms]
            additionalProperties: false
            properties:
              user: {$ref: "#/components/schemas/UserName"}
              until_ms: {type: integer, format: int64, description: "Unix milliseconds; 0: lifted."}
  schemas:
    FilmTimes:
      type: object
      required: [times_ms]
      additionalProperties: false
      properties:
        times_ms: {type: array, description: Unix milliseconds in ascending order., items: {type: integer, format: int64}}
    PastSpan:
      type: object
      required: [first_ms, last_ms, event]
      additionalProperties: false
      properties:
        first_ms: {type: integer, format: int64, description: Time of the first placement in Unix milliseconds.}
        last_ms: {type: integer, format: int64, description: Time of the last placement in Unix milliseconds.}
        event: {type: integer, description: "The number of the current event. While the board is closed, its atlas is under /archive/."}
        previous_event: {type: integer, description: "The number of the last finished event, whose atlas is under /archive/. Omitted if it is hidden, and once the current event has a placement."}
        closed: {$ref: "#/components/schemas/ClosedEvent"}
    ClosedEvent:
      type: object
      description: The current event, once it has placements and has closed. Later settings do not change it.
      required: [title, area, colours]
      additionalProperties: false
      properties:
        title: {type: string}
        logo_id: {type: string}
        area: {$ref: "#/components/schemas/Rect"}
        colours: {type: array, items: {type: integer}, description: "0xRRGGBB, in the order of the palette."}
    SignedIn:
      type: object
      required: [user, anonymous, token, expires_ms]
      additionalProperties: false
      properties:
        user: {$ref: "#/components/schemas/UserName"}
        display_name: {$ref: "#/components/schemas/DisplayName"}
        anonymous: {type: boolean}
        role: {type: string, enum: [moderator, host], description: Only for a user who has a role.}
        token: {type: string}
        expires_ms: {type: integer, format: int64, description: Unix milliseconds.}
        link: {type: string, description: Only after the link was replaced.}
        json: {$ref: "#/components/schemas/FormAnswer2017"}
    Form2017:
      description: Validation errors in the 2017 format. An empty list means success.
      type: object
      required: [json]
      additionalProperties: false
      properties:
        json: {$ref: "#/components/schemas/FormAnswer2017"}
    FormAnswer2017:
      type: object
      required: [errors]
      additionalProperties: false
      properties:
        errors:
          type: array
          items:
            type: array
            description: Code, sentence, field or null.
            minItems: 3
            maxItems: 3
            items: {type: [string, "null"]}
        data: {type: object, additionalProperties: true}
    Bytes: {type: string, format: binary, description: A file or other binary data.}
    Hex64: {type: string, pattern: "^[0-9a-f]{16}$", description: 64 bits as hexadecimal digits.}
    UserName:
      type: string
      minLength: 1
      description: >-
        In answers, at most 48 bytes (see DisplayName). Requests may also have the whole name. In a path, it is one percent-encoded segment.
        There, append a space to the names ".", ".." and "/" ("..%20"), which browsers and proxies would treat as path syntax.
    BannedUntil: {type: integer, format: int64, description: "Unix milliseconds; 9007199254740991: permanent."}
    BanReason: {type: string, description: "What the banned user reads about the ban, if the moderators gave a reason."}
    Why: {type: string, description: At most 300 bytes of printable text.}
    Count: {type: integer, minimum: 0}
    DisplayName: {type: string, description: "The whole name, if it has more than 48 bytes. The field beside it then has only its beginning."}
    HistoryPage:
      type: object
      required: [items]
      additionalProperties: false
      properties:
        items: {type: array, maxItems: 100, items: {$ref: "#/components/schemas/HistoryItem"}}
        next: {type: string}
    PeoplePage:
      type: object
      required: [people]
      additionalProperties: false
      properties:
        people: {type: array, items: {$ref: "#/components/schemas/Invite"}}
        next: {type: string, description: Missing on the last page.}
    PersonChange:
      type: object
      required: [user]
      additionalProperties: false
      properties:
        user: {type: string, description: A current or former name. An erased name leads to nobody.}
        name: {type: string, description: "The new name, for a rename."}
        by: {type: string}
        why: {$ref: "#/components/schemas/Why"}
    Rect:
      type: object
      required: [x, y, width, height]
      additionalProperties: false
      properties:
        x: {type: integer}
        y: {type: integer}
        width: {type: integer}
        height: {type: integer}
    EventLink:
      type: object
      required: [label, url]
      additionalProperties: false
      properties:
        label: {type: string, minLength: 1, maxLength: 40}
        url: {type: string, maxLength: 500, description: "An https, http or mailto address."}
    PaletteEntry:
      type: object
      required: [name, rgb]
      additionalProperties: false
      properties:
        name: {type: string, description: At most 32 bytes.}
        rgb: {type: integer, minimum: 0, maximum: 16777215}
        closed: {type: boolean, description: The colour stays on the board but cannot be placed.}
    SettingWidth: {type: integer, minimum: 1, maximum: 10000, description: Tiles.}
    SettingHeight: {type: integer, minimum: 1, maximum: 10000, description: Tiles.}
    SettingPalette: {type: array, minItems: 2, maxItems: 256, items: {$ref: "#/components/schemas/PaletteEntry"}}
    SettingCooldownMs: {type: integer, minimum: 0, maximum: 86400000}
    SettingSavedTurns: {type: integer, minimum: 0, maximum: 100, description: "How many unused turns a user can hold. Missing or 0: one."}
    SettingRegionSize: {type: integer, multipleOf: 100, minimum: 100}
    SettingFrozen: {type: boolean, description: Nobody may place.}
    SettingPaused: {type: boolean, description: "Players see a frozen board as paused, not closed. A patch with frozen alone turns it off."}
    SettingProtected: {type: array, maxItems: 256, description: Areas where nobody may place., items: {$ref: "#/components/schemas/Rect"}}
    SettingAnnouncement: {type: string, description: At most 500 bytes.}
    SettingAnnouncementUntilMs: {type: integer, format: int64, description: "When the announcement ends, in Unix milliseconds. If absent, it stays until removed."}
    SettingTitle: {type: string, maxLength: 60, description: "The event's name, one line of plain text."}
    SettingRulesID: {type: string, description: "The ID of the rules, an attachment. It changes with them. Empty or absent: none."}
    SettingLinksID: {type: string, description: The same for the links.}
    SettingLogoID: {type: string, description: The same for the logo.}
    SettingBlockedWordsID: {type: string, description: "The attachment with the words that players may not use in names. Such a name gets 422 name_blocked."}
    SettingPrivate:
      type: boolean
      description: >-
        Only people who are signed in see the board. If nothing else keeps strangers out, newcomers need a room code.
        A host cannot plan this setting, or publish a board that an operator has made private.
    SettingInvitesOnly:
      type: boolean
      description: >-
        New players need an invite, also with auth open or accounts. Others get 403 auth.
        A host's patch that turns this on also makes the board private, unless it sets `private` too.
    SettingCaptcha: {type: boolean, description: "Newcomers must solve a captcha. A node without keys for it refuses to turn it on, with 409 refused."}
    SettingRankingsOff: {type: boolean, description: The host has turned rankings off.}
    SettingCurtain: {type: boolean, description: Projectors hide the board and the ending.}
    SettingProjectorNamesOff: {type: boolean, description: Projectors show no names of players or groups.}
    SettingPolling: {type: boolean, description: Pages poll the live feed instead of opening a websocket.}
    SettingGroupsOff: {type: boolean, description: Players can neither see nor change groups. The groups are kept.}
    SettingPinnedGroup: {type: string, description: "The ID of a group whose templates everybody sees. Empty or absent: none."}
    SettingOpenArea:
      $ref: "#/components/schemas/Rect"
      description: >-
        The part of the board that is shown and can be painted. Absent or all zeros: the whole board.
        The public settings also list the rest of the board as protected.
    SettingPlan: {type: array, maxItems: 64, description: Scheduled changes. Not in the public settings., items: {$ref: "#/components/schemas/PlannedChange"}}
    SettingState: {type: string, enum: [open, loading]}
    Settings:
      type: object
      required: [version, width, height, palette, cooldown_ms, region_size, frozen, protected, announcement, state]
      additionalProperties: false
      properties:
        version: {$ref: "#/components/schemas/Count"}
        width: {$ref: "#/components/schemas/SettingWidth"}
        height: {$ref: "#/components/schemas/SettingHeight"}
        palette: {$ref: "#/components/schemas/SettingPalette"}
        cooldown_ms: {$ref: "#/components/schemas/SettingCooldownMs"}
        saved_turns: {$ref: "#/components/schemas/SettingSavedTurns"}
        region_size: {$ref: "#/components/schemas/SettingRegionSize"}
        frozen: {$ref: "#/components/schemas/SettingFrozen"}
        paused: {$ref: "#/components/schemas/SettingPaused"}
        protected: {$ref: "#/components/schemas/SettingProtected"}
        announcement: {$ref: "#/components/schemas/SettingAnnouncement"}
        announcement_until_ms: {$ref: "#/components/schemas/SettingAnnouncementUntilMs"}
        title: {$ref: "#/components/schemas/SettingTitle"}
        rules_id: {$ref: "#/components/schemas/SettingRulesID"}
        links_id: {$ref: "#/components/schemas/SettingLinksID"}
        logo_id: {$ref: "#/components/schemas/SettingLogoID"}
        rankings_off: {$ref: "#/components/schemas/SettingRankingsOff"}
        curtain: {$ref: "#/components/schemas/SettingCurtain"}
        projector_names_off: {$ref: "#/components/schemas/SettingProjectorNamesOff"}
        polling: {$ref: "#/components/schemas/SettingPolling"}
        private: {type: boolean, description: Only people who are signed in see the board.}
        groups_off: {$ref: "#/components/schemas/SettingGroupsOff"}
        pinned_group: {$ref: "#/components/schemas/SettingPinnedGroup"}
        open_area: {$ref: "#/components/schemas/SettingOpenArea"}
        plan: {$ref: "#/components/schemas/SettingPlan"}
        state: {$ref: "#/components/schemas/SettingState"}
        opens_ms: {type: integer, format: int64, description: "The planned opening of a frozen board, in Unix milliseconds. Read-only."}
        closes_ms: {type: integer, format: int64, description: "The planned closing of an open board, in Unix milliseconds. Read-only."}
        ends_ms: {type: integer, format: int64, description: "Equals closes_ms, unless that begins a pause or an opening is planned after it. Read-only."}
    SettingsRecord:
      description: One version of the settings, with who made it, when and why.
      type: object
      required: [version, width, height, palette, cooldown_ms, region_size, frozen, protected, announcement, state, by, why, at_ms]
      additionalProperties: false
      properties:
        version: {$ref: "#/components/schemas/Count"}
        width: {$ref: "#/components/schemas/SettingWidth"}
        height: {$ref: "#/components/schemas/SettingHeight"}
        palette: {$ref: "#/components/schemas/SettingPalette"}
        cooldown_ms: {$ref: "#/components/schemas/SettingCooldownMs"}
        saved_turns: {$ref: "#/components/schemas/SettingSavedTurns"}
        region_size: {$ref: "#/components/schemas/SettingRegionSize"}
        regions:
          type: array
          maxItems: 128
          description: The regions that operators have split, merged or moved. Read-only. Setting region_size empties it.
          items: {$ref: "#/components/schemas/ListedRegion"}
        frozen: {$ref: "#/components/schemas/SettingFrozen"}
        paused: {$ref: "#/components/schemas/SettingPaused"}
        protected: {$ref: "#/components/schemas/SettingProtected"}
        announcement: {$ref: "#/components/schemas/SettingAnnouncement"}
        announcement_until_ms: {$ref: "#/components/schemas/SettingAnnouncementUntilMs"}
        title: {$ref: "#/components/schemas/SettingTitle"}
        rules_id: {$ref: "#/components/schemas/SettingRulesID"}
        links_id: {$ref: "#/components/schemas/SettingLinksID"}
        logo_id: {$ref: "#/components/schemas/SettingLogoID"}
        rankings_off: {$ref: "#/components/schemas/SettingRankingsOff"}
        curtain: {$ref: "#/components/schemas/SettingCurtain"}
        projector_names_off: {$ref: "#/components/schemas/SettingProjectorNamesOff"}
        polling: {$ref: "#/components/schemas/SettingPolling"}
        groups_off: {$ref: "#/components/schemas/SettingGroupsOff"}
        pinned_group: {$ref: "#/components/schemas/SettingPinnedGroup"}
        open_area: {$ref: "#/components/schemas/SettingOpenArea"}
        plan: {$ref: "#/components/schemas/SettingPlan"}
        state: {$ref: "#/components/schemas/SettingState"}
        sign_in: {type: string, description: "The sign-in mode, set by --auth. Not in the public settings."}
        connections_per_address: {$ref: "#/components/schemas/AddressLimit"}
        requests_per_second: {$ref: "#/components/schemas/AddressLimit"}
        sign_ins_per_hour: {$ref: "#/components/schemas/AddressLimit"}
        players_per_address: {$ref: "#/components/schemas/SettingPlayersPerAddress"}
        private: {$ref: "#/components/schemas/SettingPrivate"}
        private_by_host: {type: boolean, description: "A host has made the board private, and so may publish it. Read-only."}
        keep_names: {type: boolean, description: "With open sign-in, a name belongs to whoever takes it first."}
        newcomer_wait_ms: {type: integer, format: int64, minimum: 0, maximum: 86400000, description: How long a new identity waits before its first tile.}
        captcha: {$ref: "#/components/schemas/SettingCaptcha"}
        invites_only: {$ref: "#/components/schemas/SettingInvitesOnly"}
        blocked_words_id: {$ref: "#/components/schemas/SettingBlockedWordsID"}
        by: {type: string}
        why: {$ref: "#/components/schemas/Why"}
        at_ms: {type: integer, format: int64, description: Unix milliseconds.}
    SettingsPatch:
      type: object
      description: The fields that change.
      additionalProperties: false
      properties:
        width: {$ref: "#/components/schemas/SettingWidth"}
        height: {$ref: "#/components/schemas/SettingHeight"}
        palette: {$ref: "#/components/schemas/SettingPalette"}
        cooldown_ms: {$ref: "#/components/schemas/SettingCooldownMs"}
        saved_turns: {$ref: "#/components/schemas/SettingSavedTurns"}
        region_size: {$ref: "#/components/schemas/SettingRegionSize"}
        frozen: {$ref: "#/components/schemas/SettingFrozen"}
        paused: {$ref: "#/components/schemas/SettingPaused"}
        protected: {$ref: "#/components/schemas/SettingProtected"}
        announcement: {$ref: "#/components/schemas/SettingAnnouncement"}
        announcement_until_ms: {$ref: "#/components/schemas/SettingAnnouncementUntilMs"}
        title: {$ref: "#/components/schemas/SettingTitle"}
        rules_id: {$ref: "#/components/schemas/SettingRulesID"}
        links_id: {$ref: "#/components/schemas/SettingLinksID"}
        logo_id: {$ref: "#/components/schemas/SettingLogoID"}
        rankings_off: {$ref: "#/components/schemas/SettingRankingsOff"}
        curtain: {$ref: "#/components/schemas/SettingCurtain"}
        projector_names_off: {$ref: "#/components/schemas/SettingProjectorNamesOff"}
        polling: {$ref: "#/components/schemas/SettingPolling"}
        groups_off: {$ref: "#/components/schemas/SettingGroupsOff"}
        pinned_group: {$ref: "#/components/schemas/SettingPinnedGroup"}
        open_area: {$ref: "#/components/schemas/SettingOpenArea"}
        connections_per_address: {$ref: "#/components/schemas/AddressLimit"}
        requests_per_second: {$ref: "#/components/schemas/AddressLimit"}
        sign_ins_per_hour: {$ref: "#/components/schemas/AddressLimit"}
        players_per_address: {$ref: "#/components/schemas/SettingPlayersPerAddress"}
        private: {$ref: "#/components/schemas/SettingPrivate"}
        keep_names: {type: boolean, description: "With open sign-in, a name belongs to whoever takes it first."}
        newcomer_wait_ms: {type: integer, format: int64, minimum: 0, maximum: 86400000, description: How long a new identity waits before its first tile.}
        captcha: {$ref: "#/components/schemas/SettingCaptcha"}
        invites_only: {$ref: "#/components/schemas/SettingInvitesOnly"}
        blocked_words_id: {$ref: "#/components/schemas/SettingBlockedWordsID"}
    SettingPlayersPerAddress:
      type: integer
      minimum: 0
      maximum: 1000000
      description: >-
        How many players' tiles one address may place. If 0 or absent, 10 where anybody may join, 50 with a room code
        or a guest list, and 4 at a party. Not in the public settings.
    AddressLimit:
      type: integer
      minimum: 0
      maximum: 1000000
      description: A limit per network address. If 0 or absent, each node uses its flag. Not in the public settings.
    PlannedChange:
      type: object
      required: [id, at_ms, patch, by, why, made_ms]
      additionalProperties: false
      properties:
        id: {type: string}
        at_ms: {type: integer, format: int64, description: "When it is applied, in Unix milliseconds."}
        patch: {$ref: "#/components/schemas/SettingsPatch"}
        by: {type: string}
        why: {$ref: "#/components/schemas/Why"}
        made_ms: {type: integer, format: int64, description: "When it was planned, Unix milliseconds."}
    SettingsChange:
      type: object
      required: [base]
      additionalProperties: false
      properties:
        base: {type: integer, description: The version that the change is based on.}
        settings: {type: object, additionalProperties: true, description: "All settings. If width, height, palette, cooldown_ms, region_size, frozen, protected, announcement or announcement_until_ms is left out, it counts as zero or empty. Any other setting then keeps its value."}
        patch: {$ref: "#/components/schemas/SettingsPatch"}
        plan_add:
          type: array
          description: Changes to schedule. Each gets the new settings version as its ID, followed by .1, .2 and so on if there are several, or if that ID is taken.
          items:
            type: object
            required: [at_ms, patch]
            additionalProperties: false
            properties:
              at_ms: {type: integer, format: int64, description: Unix milliseconds.}
              patch: {$ref: "#/components/schemas/SettingsPatch"}
        plan_remove: {type: array, description: IDs of planned changes., items: {type: string}}
        by: {type: string}
        why: {$ref: "#/components/schemas/Why"}
    SignInOptions:
      type: object
      required: [auth]
      additionalProperties: false
      properties:
        auth: {type: string, enum: [open, invite, accounts, jwt, proxy], description: The sign-in mode.}
        accounts: {type: array, items: {type: object, required: [id, title], properties: {id: {type: string}, title: {type: string}}}}
        room: {type: boolean, description: New players need the room code.}
        room_id: {type: string, description: Opaque. It changes with the room code.}
        captcha: {$ref: "#/components/schemas/CaptchaWidget"}
        invites_only: {$ref: "#/components/schemas/SettingInvitesOnly"}
        keep_names: {type: boolean, description: A chosen name belongs to whoever takes it first.}
        sign_in_url: {type: string, description: Where people sign in with jwt and proxy.}
        addresses:
          type: array
          items: {type: string}
          description: >-
            Where guests reach the page at the moment, the most likely address first. A projector shows it.
            Only for a request to localhost, and without a public URL only for one from the node's own machine.
    ListText:
      type: object
      required: [text]
      additionalProperties: false
      properties:
        text: {type: string}
    PastedColumn:
      type: string
      enum: ["", name, first_name, last_name, word]
      description: >-
        What a column holds. An empty string leaves it out. Each column of names is a list of its own.
        The nth column of first names belongs to the nth column of last names.
    PastedTable:
      type: object
      description: The first five rows of a pasted table, with up to 100 columns. A plain list has no table.
      required: [rows, columns]
      additionalProperties: false
      properties:
        rows: {type: array, items: {type: array, items: {type: string}}}
        columns: {type: array, items: {$ref: "#/components/schemas/PastedColumn"}}
    PastedGuests:
      type: object
      required: [text]
      additionalProperties: false
      properties:
        text: {type: string}
        columns:
          type: array
          items: {$ref: "#/components/schemas/PastedColumn"}
          description: The columns of a table. Without it, the headings in the first line decide. If they do not, no column is chosen.
    GuestsPreview:
      type: object
      required: [guests, left_out]
      additionalProperties: false
      properties:
        guests: {type: array, items: {$ref: "#/components/schemas/ListedGuest"}}
        left_out: {type: array, items: {$ref: "#/components/schemas/LeftOutLine"}}
        table: {$ref: "#/components/schemas/PastedTable"}
    LeftOutLine:
      type: object
      required: [line, text, reason]
      additionalProperties: false
      properties:
        line: {type: integer}
        text: {type: string}
        reason: {type: string, enum: [heading, title, repeated, empty, address, row, invalid]}
        name: {type: string, description: "A free name for an invite, if the line may be a guest after all."}
    ListedGuest:
      type: object
      required: [listed, name, invited]
      additionalProperties: false
      properties:
        listed: {type: string, description: The name in the list.}
        name: {type: string, description: The name for the invite. It has a number if somebody else has the listed name.}
        invited: {type: boolean, description: "The guest has had an invite under this name. A rename, a role, a revocation, an expiry or an erasure does not change that."}
        new_name: {type: string, description: "A free name for an invited guest who was erased, and has no new invite yet."}
    BlockedNames:
      type: object
      required: [names, more]
      additionalProperties: false
      properties:
        names: {type: array, items: {$ref: "#/components/schemas/BlockedName"}}
        more: {type: boolean, description: Further names have a blocked word.}
    BlockedWords:
      type: object
      required: [text]
      additionalProperties: false
      properties:
        id:
          type: string
          description: >-
            The `blocked_words_id` of these words. Before you save an edited list, check that the settings still have
            this ID, and send their version as `base`.
        text: {type: string}
    PastedWords:
      type: object
      required: [text]
      additionalProperties: false
      properties:
        text: {type: string}
        columns:
          type: array
          items: {$ref: "#/components/schemas/PastedColumn"}
          description: The columns of a table. Without it, numbers and ratings are left out.
        name: {type: string, description: A name to try.}
    WordsPreview:
      type: object
      required: [words, left_out]
      additionalProperties: false
      properties:
        words: {type: array, items: {$ref: "#/components/schemas/PreviewedWord"}}
        left_out: {type: array, items: {$ref: "#/components/schemas/LeftOutWord"}}
        table: {$ref: "#/components/schemas/PastedTable"}
        blocked_by: {type: string, description: "The word that blocks the name, if there is one."}
    PreviewedWord:
      type: object
      required: [word]
      additionalProperties: false
      properties:
        word: {type: string, description: The word as it would be saved.}
        existing: {type: array, items: {type: string}, description: "Some of the board's own names that have the word."}
        masked: {type: boolean, description: "Its asterisks stand for letters, so it blocks only itself."}
        longer:
          type: array
          items: {type: string}
          description: >-
            Up to three ordinary names, or names on the board, that the word blocks only because of its `*`.
            For a word without one, those that a `*` at both ends would block.
    LeftOutWord:
      type: object
      required: [line, text, reason]
      additionalProperties: false
      properties:
        line: {type: integer}
        text: {type: string}
        reason: {type: string, enum: [heading, long, not_a_word, syntax]}
    BlockedName:
      type: object
      required: [kind, name, word]
      additionalProperties: false
      properties:
        kind: {type: string, enum: [player, group, template]}
        name: {type: string}
        word: {type: string, description: The blocked word that the name has.}
        group: {type: string, description: "The ID of the group, or of the template's group."}
        group_name: {type: string}
        template: {type: string, description: The ID of the template.}
    CaptchaWidget:
      type: object
      description: The Turnstile widget that new players must solve. It is missing while the captcha is off.
      required: [site_key, script_url]
      additionalProperties: false
      properties:
        site_key: {type: string}
        script_url: {type: string}
    Watchers: {type: integer, minimum: 0, description: "Estimated pages that poll the live feed, over all nodes."}
    Config:
      type: object
      required: [epoch, version, protocol, subprotocol, auth, whole, chunk_size, online, server_time_ms, message_bytes_max, messages_per_second, ping_after_ms, dead_after_ms, settings]
      additionalProperties: false
      properties:
        epoch: {$ref: "#/components/schemas/Hex64"}
        version: {type: string, description: The version of placed.}
        protocol: {type: integer}
        subprotocol: {const: placed.v1}
        auth: {type: string, enum: [open, invite, accounts, jwt, proxy], description: The sign-in mode.}
        accounts: {type: array, items: {type: object, required: [id, title], properties: {id: {type: string}, title: {type: string}}}}
        room: {type: boolean, description: New players need the room code.}
        room_id: {type: string, description: Opaque. It changes with the room code.}
        captcha: {$ref: "#/components/schemas/CaptchaWidget"}
        invites_only: {$ref: "#/components/schemas/SettingInvitesOnly"}
        keep_names: {type: boolean, description: A chosen name belongs to whoever takes it first.}
        sign_in_url: {type: string, description: Where people sign in with jwt and proxy.}
        whole: {type: boolean, description: The board is small enough to be sent whole.}
        chunk_size: {const: 50}
        online: {$ref: "#/components/schemas/Count"}
        watchers: {$ref: "#/components/schemas/Watchers"}
        poll: {type: boolean, description: "Pages should poll: the setting polling is on, or the node has over 90 % of its sessions."}
        report_open: {type: boolean, description: "A report waits for the moderators, so projectors take no close-ups."}
        server_time_ms: {type: integer, format: int64, description: Unix milliseconds.}
        message_bytes_max: {type: integer}
        messages_per_second: {type: integer}
        ping_after_ms: {type: integer, format: int64}
        dead_after_ms: {type: integer, format: int64}
        settings: {$ref: "#/components/schemas/Settings"}
    TileDetails:
      type: object
      required: [x, y, colour, placed]
      additionalProperties: false
      properties:
        x: {type: integer}
        y: {type: integer}
        colour: {type: integer, minimum: 0, maximum: 255}
        placed: {type: boolean, description: "false: nobody has placed this tile, and the fields below are absent."}
        user: {$ref: "#/components/schemas/UserName"}
        display_name: {$ref: "#/components/schemas/DisplayName"}
        at_ms: {type: integer, format: int64, description: Unix milliseconds.}
        kind: {type: string, enum: [user, clear, rollback, restore, import, stamp], description: "restore is reserved, and never sent."}
        sequence: {type: integer, description: The placement's sequence number in its chunk.}
        painter: {allOf: [{$ref: "#/components/schemas/HistoryItem"}], description: "If the kind is rollback, the player's placement that the tile shows again."}
        group: {allOf: [{$ref: "#/components/schemas/GroupLabel"}], description: "The listed group that the painter follows, if its picture has this tile in this colour."}
    RankingsLoading: {type: boolean, description: "The node is still counting, and the rest is missing or 0. Ask again in a few seconds."}
    RankingsTime: {type: integer, format: int64, description: "When the counts were taken, in Unix milliseconds."}
    Rankings:
      type: object
      required: [loading, at_ms]
      additionalProperties: false
      properties:
        loading: {$ref: "#/components/schemas/RankingsLoading"}
        at_ms: {$ref: "#/components/schemas/RankingsTime"}
        event: {$ref: "#/components/schemas/PeriodRankings"}
        hour:
          $ref: "#/components/schemas/PeriodRankings"
          description: The last hour. On a closed or paused board, the hour up to the last placement.
    PeriodRankings:
      type: object
      required: [players, placements, standing, placed]
      additionalProperties: false
      properties:
        players: {type: integer, description: How many players have placed a tile.}
        placements: {type: integer}
        standing:
          $ref: "#/components/schemas/TopLists"
          description: By the placements that the board still shows.
        placed:
          $ref: "#/components/schemas/TopLists"
          description: By all placements.
    TopLists:
      type: object
      description: The best come first. Nobody is listed with 0 tiles.
      required: [players, groups]
      additionalProperties: false
      properties:
        players: {type: array, maxItems: 100, items: {$ref: "#/components/schemas/RankedPlayer"}}
        groups: {type: array, maxItems: 100, items: {$ref: "#/components/schemas/RankedGroup"}}
        more_tied_players:
          type: integer
          description: How many players share the last rank of a full list, but are left out. Missing if there are none.
        more_tied_groups: {type: integer, description: The same for groups.}
    RankedPlayer:
      type: object
      required: [user, tiles, rank]
      additionalProperties: false
      properties:
        user: {type: string}
        display_name: {$ref: "#/components/schemas/DisplayName"}
        tiles: {type: integer}
        rank: {$ref: "#/components/schemas/Rank"}
        placed: {$ref: "#/components/schemas/RankedPlacements"}
    RankedGroup:
      type: object
      required: [id, name, tiles, rank]
      additionalProperties: false
      properties:
        id: {type: string}
        name: {type: string}
        tiles: {type: integer, description: The sum over its current followers.}
        listed: {type: boolean, description: The group is in the directory. Absent means false.}
        rank: {$ref: "#/components/schemas/Rank"}
        placed: {$ref: "#/components/schemas/RankedPlacements"}
    RankedPlacements:
      type: integer
      description: All placements in the list's period.
    Rank: {type: integer, description: "One more than the number of those with more tiles, so equals share a rank. 0 without tiles."}
    Score:
      type: object
      required: [tiles, rank]
      additionalProperties: false
      properties:
        tiles: {type: integer}
        rank: {$ref: "#/components/schemas/Rank"}
    Scores:
      type: object
      required: [standing, placed]
      additionalProperties: false
      properties:
        standing: {$ref: "#/components/schemas/Score"}
        placed: {$ref: "#/components/schemas/Score"}
    OwnRanks:
      type: object
      required: [loading, at_ms, event, hour]
      additionalProperties: false
      properties:
        loading: {$ref: "#/components/schemas/RankingsLoading"}
        at_ms: {$ref: "#/components/schemas/RankingsTime"}
        event: {$ref: "#/components/schemas/Scores"}
        hour: {$ref: "#/components/schemas/Scores"}
        group:
          type: object
          description: Missing unless I follow a group.
          required: [id, name, event, hour]
          additionalProperties: false
          properties:
            id: {type: string}
            name: {type: string}
            event: {$ref: "#/components/schemas/Scores"}
            hour: {$ref: "#/components/schemas/Scores"}
        tiles:
          type: array
          maxItems: 5000
          description: "With tiles=1: x and y of my standing tiles, or an even sample if I have more than 5000. Missing if I have none."
          items: {type: array, minItems: 2, maxItems: 2, items: {type: integer}}
    HistoryItem:
      type: object
      required: [x, y, colour, user, at_ms, kind, sequence]
      additionalProperties: false
      properties:
        x: {type: integer}
        y: {type: integer}
        colour: {type: integer, minimum: 0, maximum: 255}
        user: {type: string, description: Always "moderator" for every kind but user and import.}
        display_name: {$ref: "#/components/schemas/DisplayName"}
        at_ms: {type: integer, format: int64, description: Unix milliseconds.}
        kind: {type: string, enum: [user, clear, rollback, restore, import, stamp], description: "restore is reserved, and never sent."}
        sequence: {type: integer, description: The placement's sequence number in its chunk.}
        hidden: {type: boolean, description: "Only the staff sees this placement. It was rolled back, or a rollback wrote it."}
    Me:
      type: object
      required: [user, anonymous, wait_ms]
      additionalProperties: false
      properties:
        user: {type: string, description: "Empty: not signed in, and the rest is missing or 0."}
        identity: {type: string, description: "Opaque. It outlasts a rename, and differs between users."}
        display_name: {$ref: "#/components/schemas/DisplayName"}
        anonymous: {type: boolean}
        role: {type: string, enum: [moderator, host]}
        turn: {type: integer, description: The number of the user's next placement.}
        wait_ms: {type: integer, format: int64, minimum: 0, description: Until the next placement may be accepted.}
        turns: {$ref: "#/components/schemas/Turns"}
        banned_until_ms: {$ref: "#/components/schemas/BannedUntil"}
        reason: {$ref: "#/components/schemas/BanReason"}
    Placement:
      type: object
      required: [x, y, colour]
      additionalProperties: false
      properties:
        x: {type: integer}
        y: {type: integer}
        colour: {type: integer, minimum: 0, maximum: 255}
        turn: {type: integer, minimum: 0, description: "The number of this placement among the user's, from 1. With it, a late retry cannot place the tile again. If 0 or absent, the user's next turn."}
    Placed:
      type: object
      required: [verdict, x, y, colour, turn, nonce, wait_ms]
      additionalProperties: false
      properties:
        verdict: {type: string, enum: [accepted, charged], description: "accepted: on the board. charged: durable, and on the board in a moment."}
        x: {type: integer}
        y: {type: integer}
        colour: {type: integer}
        turn: {type: integer}
        nonce: {$ref: "#/components/schemas/Hex64"}
        col: {type: integer, description: The chunk's column. Only if accepted.}
        row: {type: integer}
        sequence: {type: integer, description: The sequence number in the chunk. Only if accepted.}
        wait_ms: {type: integer, format: int64}
        next_turn: {type: integer, description: The `turn` to send with the user's next new placement.}
        turns: {$ref: "#/components/schemas/Turns"}
    Turns:
      type: object
      description: The user's turns. Only on a board whose `saved_turns` is above 1.
      required: [count, next_ms]
      additionalProperties: false
      properties:
        count: {type: integer, minimum: 0, maximum: 100, description: "How many tiles the user may place now, unless banned."}
        next_ms: {type: integer, format: int64, minimum: 0, description: "Until the user gets another turn. 0 if they hold all that they can save, or have never placed."}
    Readiness:
      type: object
      required: [ready, reasons]
      additionalProperties: false
      properties:
        ready: {type: boolean}
        reasons: {type: array, items: {type: string}}
    Invite:
      type: object
      required: [id, at_ms, by, state]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/Hex64"}
        name: {$ref: "#/components/schemas/UserName"}
        display_name: {$ref: "#/components/schemas/DisplayName"}
        at_ms: {type: integer, format: int64, description: Unix milliseconds.}
        by: {type: string}
        why: {$ref: "#/components/schemas/Why"}
        expires_ms: {type: integer, format: int64}
        used_ms: {type: integer, format: int64, description: The first use.}
        revoked_ms: {type: integer, format: int64}
        role: {type: string, enum: [moderator, host]}
        wait_ms: {type: integer, format: int64, description: "How long after at_ms the person may place a first tile."}
        sign_in: {type: string, description: "The sign-in mode in which the name was claimed; the entry is valid only there. Missing for an invite."}
        state: {type: string, enum: [open, used, expired, revoked]}
        link: {type: string, description: Secret. Anybody who has it can sign in as this person.}
        code: {type: string, description: "The code of the card, such as K7PQ-M2XD-9HWA. It is as secret as the link, and comes only with it. Only invites without a role have one."}
    Ban:
      type: object
      required: [user, until_ms, by, why, at_ms]
      additionalProperties: false
      properties:
        user: {$ref: "#/components/schemas/UserName"}
        until_ms: {type: integer, format: int64, description: "Unix milliseconds; 0: lifted; 9007199254740991: permanent."}
        by: {type: string}
        why: {type: string, description: The moderators' own note. The banned user never reads it.}
        reason: {$ref: "#/components/schemas/BanReason"}
        at_ms: {type: integer, format: int64}
    Job:
      type: object
      required: [id, kind, by, why, rect, at_ms, charged, placed, done]
      additionalProperties: false
      properties:
        id: {type: string}
        kind: {type: string}
        by: {type: string}
        why: {type: string}
        rect: {$ref: "#/components/schemas/Rect"}
        user: {type: string, description: "For a rollback, the first of users. Absent if it applies to everybody."}
        users: {type: array, items: {type: string}, maxItems: 50, description: "For a rollback, the users whose placements are reverted."}
        since_ms: {type: integer, format: int64, description: A rollback reverts placements from this time up to until_ms.}
        until_ms: {type: integer, format: int64, description: Absent if the period ends at at_ms.}
        removal: {type: string, description: "The ID of the removal that started the job, or that of a larger undo."}
        undoes: {type: string, description: "For an undo, the ID of the reverted job."}
        stamp: {type: string, description: "For a stamp, the ID under which its colours are stored."}
        waits: {type: boolean, description: "A stamp has left out tiles outside the open area. The job runs again when they open, unless it is undone or its event has ended."}
        at_ms: {type: integer, format: int64}
        ends_event: {type: integer, description: The number of the event that this clear ends. Nothing can undo it.}
        charged: {type: integer, description: Tiles added to the outbox so far.}
        placed: {type: integer, description: Tiles on the board so far.}
        done: {type: boolean}
    FinishedEvent:
      type: object
      required: [number, title, start_ms, end_ms, path, width, height]
      additionalProperties: false
      properties:
        number: {type: integer, description: The first event is 1.}
        title: {type: string}
        start_ms: {type: integer, format: int64, description: When the event before it ended; 0 for the first.}
        end_ms: {type: integer, format: int64}
        path: {type: string, description: "Of its atlas, relative to the board's."}
        x: {type: integer, description: The left edge of its picture. Absent unless the event had an open area.}
        y: {type: integer}
        width: {type: integer, description: Of all that the board showed between the event's first tile and its closing.}
        height: {type: integer}
        hidden: {type: boolean, description: Only the staff can see the event.}
    EventCorrection:
      type: object
      additionalProperties: false
      properties:
        title: {type: string, maxLength: 60}
        hidden: {type: boolean}
        by: {type: string}
        why: {$ref: "#/components/schemas/Why"}
    EventEffect:
      type: object
      description: What a rollback, a removal or an undo would do to a finished event.
      required: [number, placements]
      additionalProperties: false
      properties:
        number: {type: integer}
        placements: {type: integer, description: "Those that would leave the event's atlas, or return to it. 0 if only a stamp or a clear would."}
        left_out: {type: boolean, description: "The event stays as it is, although the requested period reaches into it."}
    Painters:
      type: object
      required: [placements, people, more]
      additionalProperties: false
      properties:
        placements: {type: integer}
        people: {type: array, items: {$ref: "#/components/schemas/Painter"}}
        more: {type: boolean, description: More people follow this page.}
        total: {type: integer, description: People who match the query.}
        painters: {type: integer, description: "People who painted, whatever their name or network."}
        examined: {type: integer, description: "People whose names and networks the node has read for q, network and groups. A very long list is examined only in part."}
        groups: {type: array, items: {$ref: "#/components/schemas/PainterGroup"}, description: "The largest groups, largest first. Only on the first page of a list without q, network and joining times."}
        narrowed: {type: boolean, description: "The node has applied colour, joined_since or joined_until."}
    Parties:
      type: object
      required: [parties, left_out]
      additionalProperties: false
      properties:
        parties: {type: array, items: {$ref: "#/components/schemas/Party"}, description: At most 24.}
        left_out: {type: integer, description: How many further parties have painted at the spot.}
    Party:
      type: object
      description: People who have painted one thing together.
      required: [names, users, sample, rect, tiles, since_ms, last_ms, reported]
      additionalProperties: false
      properties:
        names: {type: integer, description: How many people they are.}
        users: {type: array, items: {type: string}, description: The IDs of the first 5000. Routes accept them instead of names.}
        staff: {type: array, items: {type: string}, description: The IDs of the moderators and hosts among these.}
        sample: {type: array, items: {type: string}, description: The names of the first 5.}
        rect: {$ref: "#/components/schemas/Rect"}
        tiles: {type: array, items: {type: integer}, description: "Their picture, with tiles that others have covered. Each tile is two numbers: its index within rect, row by row, and its colour."}
        since_ms: {type: integer, format: int64, description: The time of their first placement in this picture.}
        last_ms: {type: array, items: {type: integer, format: int64}, description: "For each of users, the time of their last placement in this picture."}
        people: {type: array, items: {$ref: "#/components/schemas/PersonPicture"}, description: "For a party of 2 to 6 people, each one's part of the picture."}
        covered: {type: array, items: {type: integer}, description: The indexes of the listed parties that they have painted over.}
        reported: {type: boolean, description: One of them has sent the report.}
        network: {type: string, description: "The ID of their network, if all have joined from the same one."}
    PicturesRequest:
      type: object
      required: [users, since_ms]
      additionalProperties: false
      properties:
        users: {type: array, items: {type: string}, minItems: 1, maxItems: 5000, description: Exact names or IDs.}
        rect: {$ref: "#/components/schemas/Rect"}
        since_ms: {type: integer, format: int64, description: Show their placements from this time.}
        until_ms: {type: integer, format: int64, description: Leave out the placements after this time.}
    PersonPicture:
      type: object
      description: One person's public tiles. Without any, rect and since_ms are missing.
      required: [id, user, tiles]
      additionalProperties: false
      properties:
        id: {type: string, description: The person's entry in the users of the request or of the party.}
        user: {type: string, description: The name.}
        rect: {$ref: "#/components/schemas/Rect"}
        tiles: {type: array, items: {type: integer}, description: "As in a Party. The users of one request have equal shares of 500,000 placements, and further ones are left out."}
        since_ms: {type: integer, format: int64, description: The time of their first placement in this picture.}
        differs: {type: string, enum: [colour, place, time], description: Set if few of the others have painted like this person. It says nothing about guilt.}
    Raid:
      type: object
      required: [user, colour, crowds, incomplete]
      additionalProperties: false
      properties:
        user: {type: string, description: Who made the placement.}
        colour: {type: integer}
        crowds: {type: array, items: {$ref: "#/components/schemas/Crowd"}, description: "The painter's party first. They may overlap. For a report or a placement, there is at least one."}
        incomplete: {type: boolean, description: The node could not check the networks of all painters in time.}
    Crowd:
      type: object
      required: [kind, rect, since_ms, people, more, painters]
      additionalProperties: false
      properties:
        kind: {type: string, enum: [painter, colour, spot, network], description: "What the people share: the colour at that spot, the spot in any colour, or the network. The kind painter has only the one who made the placement."}
        rect: {$ref: "#/components/schemas/Rect"}
        since_ms: {type: integer, format: int64, description: Roll them back from this time.}
        people: {type: array, items: {$ref: "#/components/schemas/Painter"}, description: At most 5000.}
        more: {type: boolean, description: The crowd has more people than are listed.}
        spared: {type: integer, description: "For a network, how many of its people are left out, because they have reported the tile or repaired the picture."}
        painters: {type: integer, description: "For a network, how many people have painted on the board since then, until at most three hours after the placement. Otherwise 0."}
        group: {$ref: "#/components/schemas/PainterGroup"}
    Activity:
      type: object
      required: [tiles_per_minute, new_names, incomplete, bursts]
      additionalProperties: false
      properties:
        tiles_per_minute: {type: array, items: {type: integer}, description: "Players' placements in each of the last 30 minutes, oldest first."}
        new_names: {type: integer, description: People who have joined and painted in the last 10 minutes.}
        incomplete: {type: boolean, description: "The board is too busy to check everybody, so new_names is a lower bound."}
        bursts: {type: array, items: {$ref: "#/components/schemas/Burst"}, description: "At most three, the newest first."}
    Burst:
      type: object
      description: Many people have begun to paint at one spot.
      required: [rect, since_ms, names, new_names, placement]
      additionalProperties: false
      properties:
        rect: {$ref: "#/components/schemas/Rect"}
        since_ms: {type: integer, format: int64}
        names: {type: integer}
        new_names: {type: integer}
        placement: {type: string, description: "A typical placement, as the route /raid takes it."}
    Timing:
      type: object
      required: [players, incomplete]
      additionalProperties: false
      properties:
        players: {type: array, items: {$ref: "#/components/schemas/PlayerTiming"}, description: The steadiest first.}
        ordinary: {$ref: "#/components/schemas/TimingFacts"}
        incomplete: {type: boolean, description: The board has too many players to consider them all.}
    PlayerTiming:
      type: object
      required: [user, facts]
      additionalProperties: false
      properties:
        user: {type: string}
        facts: {$ref: "#/components/schemas/TimingFacts"}
    TimingFacts:
      type: object
      description: Describes a player's latest placements in the current event, at most 2,000.
      required: [placements, waits, delay_ms, streak, stretch_ms, unusual]
      additionalProperties: false
      properties:
        placements: {type: integer}
        waits: {type: integer, description: The placements for whose turn the player had to wait.}
        delay_ms: {type: integer, format: int64, description: The median time from the end of a wait to the placement.}
        streak: {type: integer, description: The most waits in a row that a placement followed within 2 seconds.}
        stretch_ms: {type: integer, format: int64, description: The longest time in which no turn stayed unused for 10 minutes.}
        unusual: {type: boolean, description: A streak or a stretch is hard to reach by hand. That is no proof.}
    PainterGroup:
      type: object
      description: Painters who joined from one network.
      required: [network, names, staff, tiles, placements, first_arrived_ms, last_arrived_ms, closed_until_ms]
      additionalProperties: false
      properties:
        network: {type: string, description: An opaque ID.}
        names: {type: integer}
        staff: {type: integer, description: How many of them are moderators or hosts.}
        tiles: {type: integer}
        placements: {type: integer}
        first_arrived_ms: {type: integer, format: int64, description: When the first of them joined.}
        last_arrived_ms: {type: integer, format: int64}
        closed_until_ms: {type: integer, format: int64, description: 0 if newcomers may join from this network.}
        proxy: {type: string, description: "Set if the network is really a proxy, so the painters may be strangers. It is the name of a CDN, such as cloudflare, or else unknown, which a troll can fake."}
    Painter:
      type: object
      required: [user, tiles, placements, first_ms, last_ms, banned_until_ms]
      additionalProperties: false
      properties:
        user: {type: string}
        tiles: {type: integer, description: Placements that are still visible.}
        placements: {type: integer}
        first_ms: {type: integer, format: int64}
        last_ms: {type: integer, format: int64}
        banned_until_ms: {type: integer, format: int64, description: 0 if not banned. Only the first 50 people of a page are looked up.}
        id: {type: string, description: "The user's ID, or the same as user if the ID is an erased name. Routes accept it in the place of a name."}
        network: {type: string, description: The ID of the network from which the user joined. Absent if it is not known.}
        arrived_ms: {type: integer, format: int64, description: When the user joined from that network.}
        role: {type: string, enum: [moderator, host]}
    RemovalRequest:
      type: object
      required: [users, since_ms, dry_run]
      additionalProperties: false
      properties:
        users: {type: array, items: {type: string}, minItems: 1, maxItems: 5000, description: Exact names or IDs.}
        rect: {$ref: "#/components/schemas/Rect"}
        since_ms: {type: integer, format: int64, description: Roll back their placements from this time.}
        until_ms: {type: integer, format: int64, description: Keep the placements after this time.}
        ban_until_ms: {type: integer, format: int64, description: "Also ban them until this time; 9007199254740991: for good. A longer ban stays."}
        reason: {$ref: "#/components/schemas/BanReason"}
        close_network: {type: string, description: The ID of a network that takes no newcomers for a day.}
        dry_run: {type: boolean, description: "Report what would happen, and change nothing."}
        by: {type: string}
        why: {$ref: "#/components/schemas/Why"}
    Removal:
      type: object
      description: One action that rolls back and bans many users.
      required: [id, by, why, at_ms, names, sample, rect, since_ms, placed, state]
      additionalProperties: false
      properties:
        id: {type: string, description: Empty in a preview.}
        by: {type: string}
        why: {type: string}
        at_ms: {type: integer, format: int64}
        names: {type: integer, description: How many users it removes.}
        sample: {type: array, items: {type: string}, description: The first few of their names.}
        rect: {$ref: "#/components/schemas/Rect"}
        since_ms: {type: integer, format: int64}
        until_ms: {type: integer, format: int64}
        ban_until_ms: {type: integer, format: int64}
        reason: {$ref: "#/components/schemas/BanReason"}
        network: {type: string, description: The network that it has closed.}
        closed_until_ms: {type: integer, format: int64}
        placed: {type: integer, description: "Tiles that it, or its undo, has changed so far."}
        state: {type: string, enum: [running, done, undoing, undone]}
        undone_by: {type: string}
    RemovalSize:
      type: object
      description: Compares a planned removal or rollback with the whole board. An undo and a stamp have none.
      required: [large, painters, active_painters, tiles, art_tiles]
      additionalProperties: false
      properties:
        large: {type: boolean, description: "It hits more than a third of the active painters, or of the art."}
        painters: {type: integer, description: The active painters whom it would ban or roll back.}
        active_painters: {type: integer, description: Everybody who has painted in the last 10 minutes.}
        tiles: {type: integer, description: Tiles that would change.}
        art_tiles: {type: integer, description: "Tiles of the board that are not blank now. It is at least tiles."}
    RemovalPlan:
      type: object
      required: [removal, left_out, tiles, hidden, picture]
      additionalProperties: false
      properties:
        removal: {$ref: "#/components/schemas/Removal"}
        left_out: {type: array, items: {type: string}, description: Moderators and hosts among the users. A removal leaves them alone.}
        tiles: {type: integer, description: Tiles that would change.}
        hidden: {type: integer, description: "Placements that would leave the public past. For an undo, those that would return."}
        groups: {$ref: "#/components/schemas/GroupChanges"}
        size: {$ref: "#/components/schemas/RemovalSize"}
        proxy: {type: string, description: "Set if a network is really a proxy, and the removal would close it or has three of its users. The values are those of PainterGroup."}
        events: {type: array, items: {$ref: "#/components/schemas/EventEffect"}, description: "In a preview, the finished events that would change or are left out."}
        picture: {allOf: [{$ref: "#/components/schemas/Rect"}], description: The area that png shows.}
        png: {type: string, description: "The result, base64."}
        shrink: {type: integer, description: "The side of a pixel of png in tiles, if it is scaled down. A changed tile then colours its whole pixel."}
    ModeratorUndo:
      type: object
      description: What undoing a moderator reverses.
      required: [user, since_ms, jobs, removals, bans, unbans, reports, tiles, picture]
      additionalProperties: false
      properties:
        user: {type: string}
        since_ms: {type: integer, format: int64}
        jobs: {type: integer, description: "Rollbacks, clears, stamps and undos."}
        removals: {type: integer}
        bans: {type: integer, description: "Bans that are lifted, or replaced by the ban before them."}
        unbans: {type: integer, description: Lifted or shortened bans that return.}
        reports: {type: integer, description: Closed reports that open again.}
        groups: {type: integer, description: Decisions about groups.}
        tiles: {type: integer, description: "In a preview, the tiles that would change."}
        events: {type: array, items: {$ref: "#/components/schemas/EventEffect"}, description: "In a preview, the finished events that would change or are left out."}
        picture: {allOf: [{$ref: "#/components/schemas/Rect"}], description: The area that png shows.}
        png: {type: string, description: "In a preview, the result, base64."}
        shrink: {type: integer, description: "The side of a pixel of png in tiles, if it is scaled down. A changed tile then colours its whole pixel."}
    Report:
      type: object
      required: [id, x, y, user, count, reason, text, reporter, at_ms, state]
      additionalProperties: false
      properties:
        id: {type: string}
        x: {type: integer}
        y: {type: integer}
        user: {type: string, description: The painter.}
        count: {type: integer, description: How many players reported it.}
        reason: {type: string, enum: [picture, text, bot, other]}
        text: {type: string}
        reporter: {type: string, description: The first of the reporters.}
        reporters:
          type: array
          maxItems: 30
          description: The first players who reported it. Entries in the log of an old board may have none.
          items: {type: string}
        later: {type: string, description: 'A line "reason: text" for each of the first 30 merged reports that said something new.'}
        at_ms: {type: integer, format: int64}
        state: {type: string, enum: [open, settled, dismissed]}
        by: {type: string, description: Who closed it.}
        handled_ms: {type: integer, format: int64}
        job: {type: string, description: The ID of the rollback that has settled it by hiding its placement.}
        group: {type: string, description: "The ID of the reported group. Then x and y are 0, and user is the author of what was reported, or empty if that is unknown."}
        group_name: {type: string, description: Its name at that time.}
        group_named_by: {type: string, description: 'Who chose that name. After their erasure, the name is "group" and the ID.'}
        template: {type: string, description: The ID of the reported template.}
        template_title: {type: string, description: Its title at that time.}
    GroupID: {type: string, pattern: "^[a-z2-7]{8}$"}
    Group:
      type: object
      required: [id, name, version, editors, templates]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/GroupID"}
        name: {type: string}
        version: {type: integer, description: "It increases with every edit, and when moderation hides or shows something."}
        editors: {type: array, maxItems: 5, description: "Their names, the founder first. The first is empty while the group has no founder.", items: {type: string}}
        templates: {type: array, maxItems: 20, description: "Oldest first. Where they overlap, the later one wins.", items: {$ref: "#/components/schemas/Template"}}
        listed: {type: boolean, description: The group is in the directory. Absent means false.}
    GroupLabel:
      type: object
      required: [id, name]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/GroupID"}
        name: {type: string}
    Directory:
      type: object
      required: [groups, pages]
      additionalProperties: false
      properties:
        groups: {type: array, items: {$ref: "#/components/schemas/ListedGroup"}}
        pages: {type: integer, description: How many pages the search has.}
    ListedGroup:
      type: object
      required: [id, name, followers, percent]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/GroupID"}
        name: {type: string}
        followers: {type: integer}
        template: {allOf: [{$ref: "#/components/schemas/Template"}], description: "The newest one, if the group has any."}
        percent: {type: integer, minimum: 0, maximum: 100, description: "The share of that template's tiles that are right, rounded down."}
    GroupDetails:
      type: object
      description: A group with its authors. An author is empty if it is unknown.
      required: [id, name, version, editors, templates, named_by, authors]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/GroupID"}
        name: {type: string}
        version: {type: integer}
        editors: {type: array, items: {type: string}, description: As in Group.}
        templates: {type: array, items: {$ref: "#/components/schemas/Template"}}
        listed: {type: boolean}
        named_by: {type: string}
        authors: {type: array, items: {$ref: "#/components/schemas/TemplateAuthors"}, description: "One for each template, in the same order."}
    TemplateAuthors:
      type: object
      required: [picture, title]
      additionalProperties: false
      properties:
        picture: {type: string, description: Who has uploaded the picture.}
        title: {type: string, description: Who has written the title.}
    GroupChanges:
      type: object
      description: What a removal or its undo would change in groups. It is absent if nothing would.
      required: [groups, names, templates]
      additionalProperties: false
      properties:
        groups: {type: integer, description: Groups that would disappear or come back.}
        names: {type: integer, description: Other groups whose name would change.}
        templates: {type: integer, description: "Templates of other groups that would disappear, come back or change."}
    GroupRestore:
      type: object
      additionalProperties: false
      properties:
        by: {type: string}
        why: {$ref: "#/components/schemas/Why"}
    GroupHandOver:
      type: object
      required: [user]
      additionalProperties: false
      properties:
        user: {type: string, description: The new founder's name.}
        by: {type: string}
        why: {$ref: "#/components/schemas/Why"}
    GroupRename:
      type: object
      required: [name]
      additionalProperties: false
      properties:
        name: {type: string}
        by: {type: string}
        why: {$ref: "#/components/schemas/Why"}
    Template:
      type: object
      required: [id, version, title, x, y, width, height, picture]
      additionalProperties: false
      properties:
        id: {type: string}
        version: {type: integer, description: "It differs after each change, and goes back when moderation reverts one."}
        title: {type: string}
        x: {type: integer}
        y: {type: integer}
        width: {type: integer}
        height: {type: integer}
        picture: {type: string, description: The ID of its picture. It changes with the content.}
    TemplateEdit:
      type: object
      required: [version, title, x, y]
      additionalProperties: false
      properties:
        version: {type: integer, description: "The template's, as the editor has read it; 0 for a new template."}
        title: {type: string, maxLength: 60}
        x: {type: integer}
        y: {type: integer}
        picture: {allOf: [{$ref: "#/components/schemas/Picture"}], description: "If absent, the picture stays."}
    Picture:
      type: object
      required: [width, height, tiles, palette]
      additionalProperties: false
      properties:
        width: {type: integer, description: "Width times height is at most 65,536."}
        height: {type: integer}
        tiles: {type: string, description: "Base64 of one byte for each tile, row by row: an index of the palette, or 255 for transparent."}
        palette: {type: array, maxItems: 256, description: "The rgb of each entry of the board's palette, as the editor saw it.", items: {type: integer}}
    GroupActivity:
      type: object
      required: [followers, helping]
      additionalProperties: false
      properties:
        followers: {type: integer}
        helping: {type: integer, description: Players who have asked for a reservation within the last cooldown plus two minutes.}
    Reservation:
      type: object
      required: [index, helping]
      additionalProperties: false
      properties:
        index: {type: integer, description: "Of the candidate that is now reserved; -1 if others have reserved all of them."}
        helping: {type: integer}
    MyGroups:
      type: object
      required: [following, editing, tiles_needed]
      additionalProperties: false
      properties:
        following: {type: string, description: "The ID of a group; empty for none."}
        editing: {type: array, items: {$ref: "#/components/schemas/GroupSummary"}}
        erasure_dissolves: {type: array, description: "The names of the groups that the caller's erasure would dissolve, because they have no other editor.", items: {type: string}}
        erasure_renames: {type: array, description: "The names of the other groups that it would rename, because the caller has chosen that name.", items: {type: string}}
        tiles_needed: {type: integer, description: How many more tiles the caller must place to found a group. It is 0 while the board waits for its opening.}
    GroupSummary:
      type: object
      required: [id, name, editors, templates, followers, founded_ms]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/GroupID"}
        name: {type: string}
        editors: {type: array, maxItems: 5, description: "Their names, the founder first. The first is empty while the group has no founder.", items: {type: string}}
        named_by: {type: string, description: "Only for the staff: who chose the name."}
        templates: {type: integer}
        followers: {type: integer}
        founded_ms: {type: integer, format: int64}
    DeskOverview:
      type: object
      required: [role, url, people, open_reports, jobs_running, settings, frozen_by, frozen_why, ready, reasons, warnings, access]
      additionalProperties: false
      properties:
        role: {type: string, enum: [moderator, host]}
        url: {type: string, description: The address to give to guests.}
        addresses:
          type: array
          description: For hosts, the page's address in each network of the machine, the most likely one first. Absent if the page has a name.
          items:
            type: object
            required: [url, adapter]
            additionalProperties: false
            properties:
              url: {type: string}
              adapter: {type: string}
        people: {type: integer}
        players_per_address: {type: integer, description: "The setting, or else the default that applies."}
        tiles_wait: {type: boolean, description: Players have recently had to wait for the tiles of their address.}
        open_reports: {type: integer}
        jobs_running: {type: integer}
        settings: {$ref: "#/components/schemas/SettingsRecord"}
        access: {$ref: "#/components/schemas/Access"}
        frozen_by: {type: string, description: Empty if the board is open or the plan froze it.}
        frozen_why: {type: string}
        ready: {type: boolean}
        reasons: {type: array, items: {type: string}}
        warnings: {type: array, items: {type: string}}
        backup: {$ref: "#/components/schemas/BackupStatus"}
    LogEntry:
      type: object
      required: [at_ms, by, what, target, why]
      additionalProperties: false
      properties:
        at_ms: {type: integer, format: int64}
        by: {type: string}
        what: {type: string, enum: [rollback, clear, stamp, undo, ban, unban, settings, role, invite, revoke, rename, erase, new_link, room, settled, dismissed, reopened, removal, undo_removal, undo_moderator, rename_event, hide_event, show_event, remove_group, restore_group, rename_group, delete_template, hand_over_group]}
        target: {type: string, description: "Names of users; for room, on or off; for a group, its name."}
        group: {$ref: "#/components/schemas/GroupID"}
        template_title: {type: string, description: That of the deleted template.}
        why: {type: string}
        job: {$ref: "#/components/schemas/Job"}
        undo: {type: string, description: "The ID of the job, unless it is undone."}
        ban: {$ref: "#/components/schemas/Ban"}
        in_force: {type: boolean, description: "The ban, or the removal of the group, still applies."}
        changes: {type: object, additionalProperties: true, description: The new values of the settings that changed.}
        planned: {type: boolean, description: The plan made the change.}
        role: {type: string, enum: [moderator, host]}
        count: {type: integer, description: "Number of invites, or the number of the finished event."}
        undoes: {allOf: [{$ref: "#/components/schemas/Job"}], description: "For an undo, the rollback, clear or stamp that it concerns."}
        removal: {$ref: "#/components/schemas/Removal"}
        reversed: {$ref: "#/components/schemas/ModeratorUndo"}
        report: {$ref: "#/components/schemas/Report"}
    RollbackPlan:
      type: object
      required: [job, tiles, placements, picture]
      additionalProperties: false
      properties:
        job: {$ref: "#/components/schemas/Job"}
        tiles: {type: integer, description: Tiles that would change.}
        placements: {type: integer, description: Placements that would be reverted on the tiles that change.}
        hidden: {type: integer, description: "Placements that would leave the public past, even if no tile changes. For an undo, those that would return."}
        size: {$ref: "#/components/schemas/RemovalSize"}
        off_palette: {type: integer, description: "For a stamp, the tiles that get the nearest colour instead of their own."}
        stays_protected: {type: boolean, description: The job undoes a stamp in a protected area. An undo changes no settings.}
        events: {type: array, items: {$ref: "#/components/schemas/EventEffect"}, description: "In a preview, the finished events that would change or are left out."}
        picture: {allOf: [{$ref: "#/components/schemas/Rect"}], description: The area that png shows.}
        png: {type: string, description: "The result, base64."}
        shrink: {type: integer, description: "The side of a pixel of png in tiles, if it is scaled down. A changed tile then colours its whole pixel."}
    ClusterReport:
      type: object
      required: [node, members]
      additionalProperties: false
      properties:
        node: {type: string, description: Address of the node that answers.}
        members: {type: array, items: {$ref: "#/components/schemas/NodeReport"}}
        upgrade: {$ref: "#/components/schemas/UpgradeReport"}
        jobs_node: {type: string, description: Address of the node that runs the jobs.}
        faults: {type: array, items: {$ref: "#/components/schemas/Fault"}}
        stopped:
          type: array
          description: Addresses of the nodes that were stopped within the last hour, and not replaced.
          items: {type: string}
        overloaded:
          type: array
          description: What most nodes wait for, such as `processors` or `store`. No machine is at fault then.
          items: {type: string}
        store_down: {type: boolean, description: "No node can use the store, so nobody can place or change anything. A slow store is not down."}
    Fault:
      type: object
      required: [machine, kind, detail]
      additionalProperties: false
      properties:
        machine: {type: string, description: Address of a node or a Cassandra host. That of a refused node has no port.}
        kind:
          type: string
          description: >-
            One of gone, unstable, slow, cut, store, clock, refused, balancer, disk and cassandra. Later releases may
            add some.
        detail: {type: string, description: Completes a sentence whose subject is the machine.}
    UpgradeReport:
      type: object
      required: [level]
      additionalProperties: false
      properties:
        level: {type: integer, description: "The board's format number. A release that does not know it cannot open the board."}
        reason: {type: string, description: "Why a newer format still waits, and what to do. Absent once the board has the newest format."}
    NodeReport:
      type: object
      required: [address, incarnation, serving, heard, ready, skew_ms, sessions, online, shards, regions, blocks, users, settings_version]
      additionalProperties: false
      properties:
        address: {type: string, description: Where other nodes reach it.}
        incarnation: {type: string}
        version: {type: string, description: The version of its program.}
        serving: {type: boolean, description: It may own shards and regions.}
        edge: {type: boolean, description: "It only holds sessions, and never owns shards or regions. Absent if false."}
        heard: {type: boolean, description: The node has sent its status recently. Otherwise the fields that it reports are zero.}
        ready: {type: boolean}
        skew_ms: {type: integer, format: int64, description: The clock offset from the responding node that no delay explains.}
        sessions: {$ref: "#/components/schemas/Count"}
        online: {$ref: "#/components/schemas/Count"}
        shards: {$ref: "#/components/schemas/Count"}
        regions: {$ref: "#/components/schemas/Count"}
        blocks: {$ref: "#/components/schemas/Count"}
        users: {$ref: "#/components/schemas/Count"}
        settings_version: {$ref: "#/components/schemas/Count"}
    MapAction:
      type: object
      required: [action]
      additionalProperties: false
      properties:
        action: {type: string, enum: [resize, split, merge, move, balance, drain]}
        area: {$ref: "#/components/schemas/Rect"}
        plan: {$ref: "#/components/schemas/BalancePlan"}
        size: {type: integer, description: "For resize: the side of a region in tiles, a multiple of 100."}
        node: {type: string, description: "For move and drain: the address of a member."}
    MapState:
      type: object
      required: [cluster, regions, balance]
      additionalProperties: false
      properties:
        cluster: {$ref: "#/components/schemas/ClusterReport"}
        regions: {$ref: "#/components/schemas/MapRegions"}
        balance: {$ref: "#/components/schemas/BalancePlan"}
        traffic:
          type: array
          description: The last three minutes, oldest first. Seconds without a jobs node are missing.
          items: {$ref: "#/components/schemas/TrafficSample"}
    MapRegions:
      type: object
      description: The figures of RegionReport as lists, each with all regions row by row.
      required: [width, height, size, addresses, rect, owner, per_second, wait_ms, refused_per_second]
      additionalProperties: false
      properties:
        width: {type: integer, description: Of the board.}
        height: {type: integer, description: Of the board.}
        size: {type: integer, description: The setting region_size.}
        rect: {type: array, description: "Each has x, y, width and height.", items: {type: array, minItems: 4, maxItems: 4, items: {type: integer}}}
        moved: {type: object, additionalProperties: {type: string}, description: "The moved_to of regions, by their indexes."}
        addresses: {type: array, items: {type: string}, description: Of the owners. An empty one stands for nobody.}
        owner: {type: array, items: {type: integer}, description: Indexes into addresses.}
        per_second: {type: array, items: {type: number}}
        wait_ms: {type: array, items: {type: number}}
        refused_per_second: {type: array, items: {type: number}}
        slow: {type: array, items: {type: integer}, description: The indexes of the regions that do not keep up.}
    TrafficSample:
      type: object
      description: The answers of all nodes to placements, in one second.
      required: [age_ms, accepted, refused, timed, waited_ms]
      additionalProperties: false
      properties:
        age_ms: {type: integer, format: int64}
        accepted: {type: number}
        refused: {type: number}
        timed: {type: number, description: The placements that got their first answer.}
        waited_ms: {type: number, description: The sum of their waiting times.}
    RegionAction:
      type: string
      enum: [split, merge, move]
      description: A split halves each side that is longer than one block. A merge needs regions that form a rectangle.
    RegionChange:
      type: object
      description: Changes all regions that overlap the area.
      required: [action, area]
      additionalProperties: false
      properties:
        action: {$ref: "#/components/schemas/RegionAction"}
        area: {$ref: "#/components/schemas/Rect"}
        node: {type: string, description: "For move: the address of a node."}
    ListedRegion:
      type: object
      required: [x, y, width, height]
      additionalProperties: false
      properties:
        x: {type: integer}
        y: {type: integer}
        width: {type: integer}
        height: {type: integer}
        node: {type: string, description: The address of the node to which it was moved.}
    BalancePlan:
      type: object
      required: [settings_version, changes, nodes]
      additionalProperties: false
      properties:
        settings_version: {$ref: "#/components/schemas/Count"}
        changes: {type: array, description: In order., items: {$ref: "#/components/schemas/RegionChange"}}
        nodes: {type: array, items: {$ref: "#/components/schemas/NodeLoad"}}
    NodeLoad:
      type: object
      description: The load of one node, now and after the plan.
      required: [address, per_second, per_second_after, sessions, sessions_after]
      additionalProperties: false
      properties:
        address: {type: string}
        per_second: {type: number, description: "Placements in its regions, over the last ten seconds."}
        per_second_after: {type: number}
        sessions: {$ref: "#/components/schemas/Count"}
        sessions_after: {$ref: "#/components/schemas/Count"}
    RegionReport:
      type: object
      description: col and row count regions. Once a region is split, merged or moved, they count blocks of 100 tiles.
      required: [col, row, rect, owner, placements, per_second]
      additionalProperties: false
      properties:
        col: {$ref: "#/components/schemas/Count"}
        row: {$ref: "#/components/schemas/Count"}
        rect: {$ref: "#/components/schemas/Rect"}
        owner: {type: string, description: "Address of a node; empty when nobody serves."}
        moved_to: {type: string, description: "The node to which an operator has moved it. It owns the region whenever it serves."}
        placements: {$ref: "#/components/schemas/Count"}
        per_second: {type: number, description: Placement rate over the last ten seconds.}
        wait_ms: {type: number, description: "How long a recorded placement has waited for the region in those seconds, on average."}
        refused_per_second: {type: number, description: "Placements that were refused as busy in those seconds, because too many waited."}
    Status:
      type: object
      required: [version, epoch, incarnation, store, readiness, sessions, online, settings_version, in_force, frozen_fully, shards_in_force, open_charges, regions, blocks, users, counters, warnings]
      additionalProperties: false
      properties:
        version: {type: string}
        commit: {type: string, description: 'The first 12 digits of the program''s commit, with "-modified" after uncommitted changes. Missing if unknown.'}
        epoch: {type: string}
        incarnation: {type: string}
        store: {type: string}
        replicas: {type: integer, description: The replication factor of the keyspace. Missing unless the store is Cassandra.}
        readiness: {$ref: "#/components/schemas/Readiness"}
        sessions: {$ref: "#/components/schemas/Count"}
        online: {$ref: "#/components/schemas/Count"}
        watchers: {$ref: "#/components/schemas/Watchers"}
        settings_version: {$ref: "#/components/schemas/Count"}
        in_force: {type: boolean, description: Every shard has committed the newest settings.}
        frozen_fully: {type: boolean, description: "The board is frozen, and no earlier placement is pending."}
        shards_in_force: {type: [array, "null"], items: {type: integer}, description: The settings version of each shard. The last one is the ops shard that runs the jobs.}
        open_charges: {$ref: "#/components/schemas/Count"}
        regions: {$ref: "#/components/schemas/Count"}
        blocks: {$ref: "#/components/schemas/Count"}
        users: {$ref: "#/components/schemas/Count"}
        counters: {type: [object, "null"], additionalProperties: {type: integer}}
        warnings: {type: array, description: "What an operator should look at: limits that turned people away in the last ten minutes, a proxy that hides its visitors.", items: {type: string}}
        store_down: {type: boolean, description: "No node can use the store, so nobody can place or change anything. A slow store is not down."}
        backup: {$ref: "#/components/schemas/BackupStatus"}
        upgrade: {$ref: "#/components/schemas/UpgradeReport"}
        access: {$ref: "#/components/schemas/Access"}
    Access:
      type: object
      description: Who can see the board, and who can paint.
      required: [private, players]
      additionalProperties: false
      properties:
        private: {type: boolean, description: Only the players can see the board. Otherwise everybody can.}
        players:
          type: string
          description: Who is signed in, or can sign in. docs/sign-in.md explains the values.
          enum: [anybody, accounts, room_code, accounts_with_code, invited_and_visitors, invited_and_named, invited, external]
    BackupStatus:
      type: object
      description: >-
        What the continuous backup has. Absent for a board without one.
        A restore has every change if `copied` is true, `behind_ms` is 0 and there is no `error`.
      required: [copied, age_ms, behind_ms, failing]
      additionalProperties: false
      properties:
        copied: {type: boolean, description: The node has found a complete copy of its board in the backup.}
        age_ms: {type: integer, format: int64, description: "Age of the newest copy. It grows on an idle board, which does no harm."}
        behind_ms: {type: integer, format: int64, description: "Age of the oldest change that no copy has, or how late the check is; else 0."}
        failing: {type: boolean, description: The copy is more than a minute further behind than its interval (on Cassandra two intervals). Or a cluster's urgent copy is late.}
        error: {type: string, description: Why the copy cannot be sent or checked.}
        board: {type: string, description: The board's ID in the backup.}
        check_age_ms: {type: integer, format: int64, description: Age of the last check that found the copy complete.}
        check_overdue: {type: boolean, description: That check is over five minutes old.}
        waiting: {type: boolean, description: "The board is unchanged since its restore, so the node sends nothing."}
        lacks_placements: {type: integer, format: int64, description: "On Cassandra, the placements since the newest copy began."}
        lacks_closing: {type: boolean, description: "On Cassandra, the board was closed after the newest copy began."}
        lacks_decisions: {type: boolean, description: "On Cassandra, a setting or a protection, such as a ban, is newer than the newest copy."}
    VerifyLine:
      type: object
      additionalProperties: false
      properties:
        done: {type: integer, description: Blocks replayed.}
        total: {type: integer}
        error: {type: string}
        report:
          type: object
          required: [blocks, commits, placements, users, violations, violation_count, elapsed_ms]
          additionalProperties: false
          properties:
            blocks: {type: integer}
            commits: {type: integer}
            placements: {type: integer}
            users: {type: integer}
            violations:
              type: [array, "null"]
              maxItems: 100
              items:
                type: object
                required: [invariant, what]
                additionalProperties: false
                properties:
                  invariant: {type: string}
                  what: {type: string}
            violation_count: {type: integer}
            skipped: {type: array, items: {type: string}, description: "What was not checked and why, a sentence each."}
            elapsed_ms: {type: integer, format: int64}
    Problem:
      type: object
      required: [type, title, status, code]
      additionalProperties: false
      properties:
        type: {type: string, description: "The code, prefixed with urn:placed:problem:"}
        title: {type: string, description: One sentence for people.}
        status: {type: integer}
        detail: {type: string}
        code: {$ref: "#/components/schemas/ProblemCode"}
        retry_after_ms: {type: integer, format: int64, description: When to try again; also as Retry-After.}
        next_turn: {type: integer, description: "After a refused placement, the `turn` to send with the next one."}
        banned_until_ms: {$ref: "#/components/schemas/BannedUntil"}
        reason: {$ref: "#/components/schemas/BanReason"}
        true_colour: {type: integer, description: The tile's current colour after a refused placement.}
        newest:
          $ref: "#/components/schemas/SettingsRecord"
          description: The newest settings after a conflict.
        closed_until_ms: {type: integer, format: int64, description: "With network: when newcomers may join from it again."}
        upgrading: {type: boolean, description: "With refused: the request needs a newer format of the board, which waits until all nodes are upgraded."}
        similar: {type: boolean, description: "With name_taken: the name only looks like somebody else's."}
        role: {type: string, enum: [host], description: "With invite_name: the link makes its first user the host."}
        faults: {type: array, description: One message for each invalid setting., items: {type: string}}
    ProblemCode:
      type: string
      enum:
        - admin_token
        - auth
        - bad_message
        - bad_request
        - banned
        - board_large
        - bounds
        - browser_banned
        - busy
        - captcha
        - captcha_unavailable
        - card_code
        - card_staff
        - clock
        - address
        - colour
        - conflict
        - connections
        - cooldown
        - draining
        - edit_conflict
        - event_id
        - forbidden
        - private
        - frozen
        - groups_off
        - idempotency_key
        - internal
        - invite
        - invite_name
        - loading
        - media_type
        - method
        - name_blocked
        - name_taken
        - network
        - not_found
        - origin
        - other_board
        - outcome_unknown
        - page
        - protected
        - proxy
        - rate
        - rankings
        - refused
        - role
        - room
        - running
        - settings
        - sign_in
        - sign_ins
        - store
        - streams
        - subprotocol
        - superseded
        - template
        - token
        - too_large
        - turn
        - unknown
        - upgrade
        - user_name
        - user_reserved

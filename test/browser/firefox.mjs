// Drives Firefox over WebDriver BiDi, which needs no separate driver. https://w3c.github.io/webdriver-bidi/

import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundled } from "./packages.mjs";

const WebSocket = bundled.ws; // Node.js 18 and 20 have none

/** The interval and the limit for polling a condition. */
const POLL_MS = 100;
const POLLS_MAX = 600;
/** These turn off animations and Firefox's own network requests. */
const PREFS = {
  "ui.prefersReducedMotion": 1,
  "services.settings.server": "data:,#remote-settings-dummy/v1",
  "datareporting.policy.dataSubmissionEnabled": false,
  "network.captive-portal-service.enabled": false,
  "network.connectivity-service.enabled": false,
  "app.normandy.enabled": false,
};

/** Starts Firefox with a fresh profile and returns its only tab. The tab collects logged errors in faults. */
export async function startFirefox(program) {
  const profile = mkdtempSync(join(tmpdir(), "placed-firefox-"));
  const lines = Object.entries(PREFS).map(([name, value]) => `user_pref(${JSON.stringify(name)}, ${JSON.stringify(value)});\n`);
  writeFileSync(join(profile, "user.js"), lines.join(""));
  const args = ["--headless", "--no-remote", "--profile", profile, "--remote-debugging-port", "0", "about:blank"];
  const firefox = spawn(program, args, { env: { ...process.env, HOME: profile }, stdio: ["ignore", "ignore", "pipe"] });
  const ended = new Promise((resolve) => firefox.on("exit", resolve));
  const stop = async () => {
    firefox.kill();
    await ended;
    rmSync(profile, { recursive: true, force: true });
  };
  try {
    return { ...(await openTab(await addressOf(firefox))), stop };
  } catch (err) {
    await stop();
    throw err;
  }
}

/** Waits until Firefox says where it listens. */
function addressOf(firefox) {
  return new Promise((resolve, reject) => {
    let stderr = "";
    firefox.stderr.on("data", (more) => {
      stderr += more;
      const address = /WebDriver BiDi listening on (ws:\S+)/.exec(stderr);
      if (address !== null) resolve(address[1]);
    });
    firefox.on("error", reject);
    firefox.on("exit", () => reject(new Error(`Firefox exited: ${stderr}`)));
  });
}

/** Opens a session and returns the functions that control its tab. */
async function openTab(address) {
  const socket = new WebSocket(`${address}/session`);
  await new Promise((resolve, reject) => socket.on("open", resolve).on("error", reject));
  const faults = [];
  const answers = [];
  socket.on("message", (data) => {
    const message = JSON.parse(data);
    if (message.id !== undefined) answers[message.id](message);
    else if (message.params.level === "error") faults.push(message.params.text);
  });
  const call = async (method, params) => {
    const answer = await new Promise((resolve) => socket.send(JSON.stringify({ id: answers.push(resolve) - 1, method, params })));
    if (answer.type === "error") throw new Error(`${method}: ${answer.message}`);
    return answer.result;
  };
  await call("session.new", { capabilities: {} });
  await call("session.subscribe", { events: ["log.entryAdded"] });
  const { context } = (await call("browsingContext.getTree", {})).contexts[0];
  /** Runs fn(...args) in the page. The result must be serializable as JSON. */
  const run = async (fn, ...args) => {
    const expression = `Promise.resolve((${fn})(...${JSON.stringify(args)})).then((v) => JSON.stringify(v ?? null))`;
    const { result, exceptionDetails } = await call("script.evaluate", { expression, target: { context }, awaitPromise: true });
    if (exceptionDetails !== undefined) throw new Error(exceptionDetails.text);
    return JSON.parse(result.value);
  };
  return {
    faults,
    run,
    resize: (width, height) => call("browsingContext.setViewport", { context, viewport: { width, height } }),
    /** Runs fn in every page before its own scripts. */
    prepare: (fn) => call("script.addPreloadScript", { functionDeclaration: String(fn) }),
    open: (url) => call("browsingContext.navigate", { context, url, wait: "complete" }),
    /** Waits until fn(...args) is true in the page. */
    async until(fn, ...args) {
      for (let i = 0; !(await run(fn, ...args)); i++) {
        if (i === POLLS_MAX) throw new Error(`timed out: ${fn} ${JSON.stringify(args)}; logged: ${faults.join("; ")}`);
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      }
    },
    click(x, y) {
      const press = [{ type: "pointerMove", x, y }, { type: "pointerDown", button: 0 }, { type: "pointerUp", button: 0 }];
      return call("input.performActions", { context, actions: [{ type: "pointer", id: "mouse", actions: press }] });
    },
    /** Drags the mouse to the right, while Shift is down. The two devices act in step. */
    shiftDrag(x, y, dx) {
      const [pause, value] = [{ type: "pause" }, "\uE008"];
      const keys = [{ type: "keyDown", value }, pause, pause, pause, { type: "keyUp", value }];
      const drag = [
        { type: "pointerMove", x, y }, { type: "pointerDown", button: 0 },
        { type: "pointerMove", x: x + dx, y }, { type: "pointerUp", button: 0 },
      ];
      const actions = [{ type: "key", id: "keyboard", actions: keys }, { type: "pointer", id: "mouse", actions: drag }];
      return call("input.performActions", { context, actions });
    },
  };
}

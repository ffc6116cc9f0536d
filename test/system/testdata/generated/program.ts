// A program that must compile with the types of openapi-typescript. The expected errors prove that the types are not `any`.

import type { components, paths } from "./placed";

type Schemas = components["schemas"];
type Place = paths["/api/v1/placements"]["post"];

export function centre(config: Schemas["Config"]): Place["requestBody"]["content"]["application/json"] {
  return { x: config.settings.width >> 1, y: config.settings.height >> 1, colour: config.settings.palette.length - 1 };
}

export function waitMs(answer: Schemas["Placed"] | Schemas["Problem"]): number | undefined {
  if ("verdict" in answer) return answer.wait_ms;
  return answer.code === "cooldown" ? answer.retry_after_ms : undefined;
}

// @ts-expect-error A placement needs a colour.
export const colourless: ReturnType<typeof centre> = { x: 1, y: 2 };
// @ts-expect-error There is no such code.
export const code: Schemas["Problem"]["code"] = "too_early";

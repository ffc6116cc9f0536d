// This file has no code. It only makes the compiler check that each feature exports what the page expects.

import type { Features } from "../src/page/features.ts";

type Checked<Exports extends Features> = Exports;

/** The exports of all features. */
export type FeatureExports = Checked<{
  about: typeof import("../src/features/about/index.ts");
  account: typeof import("../src/features/account/index.ts");
  action: typeof import("../src/features/action/index.ts");
  celebration: typeof import("../src/features/celebration/index.ts");
  desk: typeof import("../src/features/desk/index.ts");
  directory: typeof import("../src/features/directory/index.ts");
  ending: typeof import("../src/features/ending/index.ts");
  "go-to": typeof import("../src/features/go-to/index.ts");
  growth: typeof import("../src/features/growth/index.ts");
  history: typeof import("../src/features/history/index.ts");
  minimap: typeof import("../src/features/minimap/index.ts");
  "my-tiles": typeof import("../src/features/my-tiles/index.ts");
  offers: typeof import("../src/features/offers/index.ts");
  overview: typeof import("../src/features/overview/index.ts");
  rankings: typeof import("../src/features/rankings/index.ts");
  report: typeof import("../src/features/report/index.ts");
  "saved-board": typeof import("../src/features/saved-board/index.ts");
  settings: typeof import("../src/features/settings/index.ts");
  share: typeof import("../src/features/share/index.ts");
  stamp: typeof import("../src/features/stamp/index.ts");
  stream: typeof import("../src/features/stream/index.ts");
  templates: typeof import("../src/features/templates/index.ts");
  "tile-story": typeof import("../src/features/tile-story/index.ts");
  unsent: typeof import("../src/features/unsent/index.ts");
  "user-history": typeof import("../src/features/user-history/index.ts");
}>;

/** `npm run reference` regenerates docs/reference.md, and keeps its hand-written last chapter. */
import "../commands/common/broken-pipe";

import { writeFileSync } from "node:fs";
import * as path from "node:path";

import { reference } from "./describe-types";

writeFileSync(path.resolve(__dirname, "../docs/reference.md"), reference());

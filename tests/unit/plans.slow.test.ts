import { LARGER } from "./edits";
import { testPlansAndTargets } from "./partial-updates";

describe.each(Object.entries(LARGER))("%s", (_, settings) => testPlansAndTargets(settings));

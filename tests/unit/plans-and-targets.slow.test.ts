import { LARGER } from "./helpers/edits";
import { testPlansAndTargets } from "./helpers/partial-updates";

describe.each(Object.entries(LARGER))("%s", (_, settings) => testPlansAndTargets(settings));

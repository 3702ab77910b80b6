/** The CLI's side of components/common/run-record.ts. */
import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { RECORD_VARIABLE, type RecordEntry } from "../../../components/common/run-record";
import { PrivateFolder } from "../../../components/ssh/private-folder";

/** What the program records during one run of Pulumi. */
export class RunRecord {
  private readonly file = path.join(new PrivateFolder().path, "record");
  /** The variables that make the program write to this record. */
  public readonly env = { [RECORD_VARIABLE]: this.file };

  public constructor() {
    writeFileSync(this.file, "");
  }

  /** Returns the entries of a kind that the program has recorded so far. */
  public entries<Kind extends RecordEntry["kind"]>(kind: Kind): Extract<RecordEntry, { kind: Kind }>[] {
    // The text after the last line break is empty, or is an entry that the program is still writing.
    const lines = readFileSync(this.file, "utf8").split("\n").slice(0, -1);
    return lines
      .map(line => JSON.parse(line) as RecordEntry)
      .filter((entry): entry is Extract<RecordEntry, { kind: Kind }> => entry.kind === kind);
  }
}

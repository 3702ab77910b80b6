/** The lab's record of a domain. */
import type { Assignment } from "../records";

/** A DNS record. */
export interface NameRecord {
  readonly id: number;
  readonly type: "A";
  /** The name within the domain: `@` is the domain itself. */
  name: string;
  /** An IPv4 address. */
  data: string;
  /** Time to live, in seconds. */
  ttl: number;
}

/** A domain with its records. */
export interface DomainRecord {
  /** The domain name. */
  readonly id: string;
  records: NameRecord[];
  readonly createdAt: string;
  project?: Assignment;
}

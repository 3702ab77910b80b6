/** Asks a manager which maintenance pages are on, and for their pass, which Pulumi's state must not contain. */
import { reasonOf } from "../../common/errors";
import { log } from "../../common/log";
import { known } from "../../common/run";
import { UNAVAILABLE_LABEL } from "../../network/ingress";
import { PAGE_ID, passIn } from "../../network/maintenance-page";
import { queryDocker } from "../../ssh/docker-query";
import type { StackContext } from "./context";

const QUERY_SECONDS = 10;
const LIST_LABELS = `docker service ls --quiet --filter label=${UNAVAILABLE_LABEL}=${PAGE_ID} | while read -r id; do docker service inspect --format '{{json .Spec.Labels}}' "$id"; done`;

type Labels = Readonly<Record<string, string>>;

/** The page of one stack. Nobody logs in to the manager until a URL has shown a page. */
export class PageLookup {
  private pages?: Promise<readonly Labels[] | undefined>;

  public constructor(private readonly context: StackContext) {}

  /** Any page has the pass for all pages. */
  public readonly findPass = async (): Promise<string | undefined> => {
    this.pages ??= this.query();
    return (await this.pages)?.map(passIn).find(Boolean);
  };

  /** Returns whether a URL has shown the page of this stack. */
  public async wasSeen(): Promise<boolean> {
    const pages = await this.pages;
    return pages?.some(labels => labels["com.docker.stack.namespace"] === this.context.name) ?? false;
  }

  private async query(): Promise<readonly Labels[] | undefined> {
    const login = await known(this.context.connection);
    try {
      return (
        login && (await queryDocker<{ pages: Labels[] }>(login, { pages: LIST_LABELS }, QUERY_SECONDS)).pages
      );
    } catch (error) {
      void log.warn(
        `could not ask the manager about the maintenance page: ${reasonOf(error)}`,
        this.context.parent,
      );
      return undefined;
    }
  }
}

/** Checks access to a repository: https://distribution.github.io/distribution/spec/auth/token/ */
import { CommandFailed, messageOf } from "../../common/process";

const TIMEOUT_MS = 20_000;
export const DOCKER_HUB = "docker.io";

export interface Repository {
  readonly server: string;
  readonly path: string;
}

export interface Login {
  readonly server: string;
  readonly username: string;
  readonly password: string;
}

/** Splits an image reference into its registry and repository path, with Docker Hub's defaults. */
export function repositoryOf(image: string): Repository {
  const name = image.replace(/@.*/, "").replace(/:[^/]*$/, "");
  const [, host = DOCKER_HUB, path = name] = /^(localhost|[^/]*[.:][^/]*)\/(.*)/.exec(name) ?? [];
  const server = host.replace(/^(index|registry-1)\.(?=docker\.io$)/, "");
  return { server, path: server === DOCKER_HUB && !path.includes("/") ? `library/${path}` : path };
}

/**
 * Returns whether the registry lets this login read a repository, which need not exist yet.
 * @throws CommandFailed if the registry is unreachable, or sends an unexpected response.
 */
export async function mayPull({ server, path }: Repository, login?: Login): Promise<boolean> {
  const url = `https://${server === DOCKER_HUB ? "registry-1.docker.io" : server}/v2/${path}/tags/list?n=1`;
  const basic = login && `Basic ${Buffer.from(`${login.username}:${login.password}`).toString("base64")}`;
  try {
    let response = await get(url);
    const challenge = response.headers.get("www-authenticate") ?? "";
    if (/^bearer /i.test(challenge)) {
      response = await get(tokenUrl(challenge, path), basic);
      if (response.ok) {
        const { token, access_token } = (await response.json()) as Record<string, string>;
        response = await get(url, `Bearer ${token ?? access_token}`);
      }
    } else if (challenge && basic) response = await get(url, basic);
    if ([401, 403].includes(response.status)) return false;
    if (response.ok || response.status === 404) return true;
    throw new Error(`status ${response.status}`);
  } catch (error) {
    const cause = error instanceof Error ? (error.cause ?? error) : error;
    throw new CommandFailed(
      `the registry ${server} cannot be checked (${messageOf(cause)}). Check the registry's name and this machine's network`,
    );
  }
}

/**
 * Returns the URL that issues a pull token for the repository `path`, from a registry's `WWW-Authenticate`
 * header.
 */
function tokenUrl(challenge: string, path: string): URL {
  const field = (name: string) => new RegExp(`${name}="([^"]*)"`).exec(challenge)?.[1] ?? "";
  const url = new URL(field("realm"));
  if (url.protocol !== "https:") throw new Error("it asks for the password without HTTPS");
  url.searchParams.set("service", field("service"));
  url.searchParams.set("scope", `repository:${path}:pull`);
  return url;
}

function get(url: string | URL, authorization?: string): Promise<Response> {
  const headers = { "user-agent": "digitalocean-swarm", ...(authorization && { authorization }) };
  return fetch(url, { headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
}

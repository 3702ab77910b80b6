/** Asks where built images go, and for the logins with which the droplet pulls private images. */
import type { ValidationError } from "../../../components/common/errors";
import { CLUSTER_REPOSITORY, STORE_PORT } from "../../../components/common/image-store";
import { repositoryErrors } from "../../../components/stack/build/images";
import { storeErrors } from "../../../components/stack/build/upload";
import type { Compose } from "../../../components/stack/compose/compose";
import { reservedPorts } from "../../../components/stack/ports";
import { messageOf, run } from "../../common/process";
import { type Questions, refuse, say, warn } from "./questions";
import { DOCKER_HUB, type Login, mayPull, type Repository, repositoryOf } from "./registry";

const GHCR = "ghcr.io";

export interface Images {
  readonly repository?: string;
  readonly logins: readonly Login[];
}

export async function promptForImages(questions: Questions, compose: Compose): Promise<Images> {
  const { file, builds } = compose;
  const built = Object.keys(builds).map(name => file.services[name]?.image);
  const repository = built.length > 0 ? await promptForRepository(questions, compose) : undefined;
  const pushed = repository && repository !== CLUSTER_REPOSITORY ? [repository] : [];
  const pulled = Object.values(file.services).flatMap(({ image }) =>
    built.includes(image) ? [] : String(image),
  );
  const logins: Login[] = [];
  for (const image of new Set([...pushed, ...pulled])) {
    const wanted = repositoryOf(image);
    if (wanted.server === DOCKER_HUB && wanted.path.startsWith("library/")) continue;
    const known = logins.find(({ server }) => server === wanted.server);
    // A registry may be reachable only from the droplet.
    const isReadable = await mayPull(wanted, known).catch((error: unknown) => warn(messageOf(error)));
    if (image === repository && isReadable)
      warn(
        `${image} can be read without a login, so your built images, with their code, are public. Make it private, and add a login to the stack's \`registries\``,
      );
    else if (image === repository && wanted.server === DOCKER_HUB)
      warn(
        `Docker Hub makes a new repository public by default. Create ${wanted.path} as a private one before \`pulumi up\` pushes your code`,
      );
    if (isReadable !== false) continue;
    if (known) {
      const reason = `${known.username} may not pull ${image}. Check the image's name, and that user's permissions`;
      await questions.check(async () => (await mayPull(wanted, known)) || refuse(reason));
      continue;
    }
    say(`The droplet needs a login to pull ${image}. Use a read-only one that does not expire.`);
    logins.push(...(await promptForLogin(questions, wanted, logins.length === 0)));
  }
  return { repository, logins };
}

async function promptForRepository(questions: Questions, compose: Compose): Promise<string> {
  let name = CLUSTER_REPOSITORY;
  if (questions.flags.repository === undefined && errorsInStore(compose).length === 0) return name;

  await questions.check(async isRepeated => {
    name = await questions.prompt({
      text: "Repository for the built images (the cluster itself, or one such as ghcr.io/team/shop)",
      flag: isRepeated ? undefined : "repository",
      byDefault: name,
      parse(typed) {
        const written = typed
          .toLowerCase()
          .replaceAll(/^https:\/\/|\/$/g, "")
          .replace(/^hub\.docker\.com\/(?:r|repository\/docker)\/([^/]+\/[^/]+).*/, "$1");
        for (const { reason } of repositoryErrors(written)) refuse(`it ${reason}`);
        if (written === CLUSTER_REPOSITORY) requireFitForStore(compose);
        return written;
      },
    });
    if (name === CLUSTER_REPOSITORY) return;

    const { server } = repositoryOf(name);
    // Without a terminal, `docker login` tries the stored login, and prompts for nothing.
    if ((await run("docker", ["login", server])).code === 0) return;
    const advice = `this machine is not logged in to ${server}. Run \`docker login ${server}\` as a user who may push`;
    // A registry that lets everybody read may also let everybody push.
    if (!(await mayPull(repositoryOf(name)))) refuse(advice);
    warn(advice);
  });
  return name;
}

const errorsInStore = (compose: Compose): ValidationError[] => [
  ...storeErrors(compose.builds),
  ...reservedPorts(compose, { store: STORE_PORT }),
];

function requireFitForStore(compose: Compose): void {
  const errors = errorsInStore(compose);
  if (errors.length > 0) refuse(errors.map(({ path, reason }) => `${path}: ${reason}`).join("\n"));
}

/**
 * Returns one login, or none if the user skips it.
 * @param isFirst - The flag and the variable are for one registry, so that no other gets its password.
 */
async function promptForLogin(
  questions: Questions,
  repository: Repository,
  isFirst: boolean,
): Promise<Login[]> {
  const { server, path } = repository;
  const kind = server === GHCR ? "Classic token with read:packages" : "Password or token";
  const login = { server, username: "", password: "" };
  await questions.check(async isRepeated => {
    const variable = isFirst && !isRepeated ? "REGISTRY_PASSWORD" : undefined;
    login.username = await questions.prompt({
      text: `User at ${server}, or none`,
      flag: variable && "registryUser",
      byDefault: login.username || undefined,
      parse: String,
    });
    if (login.username === "none") return;
    login.password =
      (await questions.prompt({
        text: isRepeated ? `${kind} (Enter for the same)` : kind,
        variable,
        isSecret: true,
        byDefault: isRepeated ? "" : undefined,
        parse: String,
      })) || login.password;
    const isFineGrained = server === GHCR && login.password.startsWith("github_pat_");
    if (isFineGrained || !(await mayPull(repository, login)))
      refuse(
        `${server} does not let ${login.username} pull ${path}. Check these names, and the ${kind.toLowerCase()}${variable && process.env[variable] ? ` in ${variable}` : ""}. Some registries also refuse a repository that does not exist yet`,
      );
  });
  return login.username === "none" ? [] : [login];
}

/** Asks where built images go, and for the logins with which the droplet pulls private images. */
import { repositoryErrors } from "../../../components/applications/stack/build/images";
import { storeErrors } from "../../../components/applications/stack/build/upload";
import type { Compose } from "../../../components/applications/stack/compose/compose";
import { reservedPortErrors } from "../../../components/applications/stack/ports";
import type { ValidationError } from "../../../components/common/errors";
import { CLUSTER_REPOSITORY, STORE_PORT } from "../../../components/common/image-store";
import { messageOf, run } from "../../common/process";
import { type Questions, refuse, say, warn } from "./questions";
import { DOCKER_HUB, type Login, mayPull, type Repository, repositoryOf } from "./registry";

const GHCR = "ghcr.io";

export interface Images {
  readonly repository?: string;
  readonly logins: readonly Login[];
}

/**
 * Prompts for the repository of the built images, and for a login to each registry with a private image.
 * Warns if the built images would be public.
 */
export async function promptForImages(questions: Questions, compose: Compose): Promise<Images> {
  const { file, builds } = compose;
  const builtImages = Object.keys(builds).map(name => file.services[name]?.image);
  const repository = builtImages.length > 0 ? await promptForRepository(questions, compose) : undefined;
  const pushed = repository && repository !== CLUSTER_REPOSITORY ? [repository] : [];
  const pulledImages = Object.values(file.services).flatMap(({ image }) =>
    builtImages.includes(image) ? [] : String(image),
  );

  const logins: Login[] = [];
  for (const image of new Set([...pushed, ...pulledImages])) {
    const imageRepository = repositoryOf(image);
    const isOfficialImage =
      imageRepository.server === DOCKER_HUB && imageRepository.path.startsWith("library/");
    if (isOfficialImage) continue;

    const existingLogin = logins.find(({ server }) => server === imageRepository.server);
    // A registry may be reachable only from the droplet.
    const isReadable = await mayPull(imageRepository, existingLogin).catch((error: unknown) =>
      warn(messageOf(error)),
    );
    if (image === repository && isReadable)
      warn(
        `${image} can be read without a login, so your built images, with their code, are public. Make the repository private, and add a login to the stack's \`registries\``,
      );
    else if (image === repository && imageRepository.server === DOCKER_HUB)
      warn(
        `Docker Hub makes a new repository public by default. Create ${imageRepository.path} as a private repository before a deployment pushes your code`,
      );

    // A login is needed only if the registry has refused access. `undefined` means that the check has failed.
    if (isReadable !== false) continue;
    if (existingLogin) {
      const reason = `${existingLogin.username} may not pull ${image}. Check the image's name, and that user's permissions`;
      await questions.check(async () => (await mayPull(imageRepository, existingLogin)) || refuse(reason));
      continue;
    }
    say(`The droplet needs a login to pull ${image}. Use a read-only login that does not expire.`);
    logins.push(...(await promptForLogin(questions, imageRepository, logins.length === 0)));
  }
  return { repository, logins };
}

/**
 * Returns the repository for the built images, which is the cluster's image store by default. For a
 * registry, checks that this machine is logged in.
 */
async function promptForRepository(questions: Questions, compose: Compose): Promise<string> {
  let name = CLUSTER_REPOSITORY;
  if (questions.flags.repository === undefined && imageStoreErrors(compose).length === 0) return name;

  await questions.check(async isRepeated => {
    name = await questions.prompt({
      text: "Repository for the built images (the cluster itself, or one such as ghcr.io/team/shop)",
      flag: isRepeated ? undefined : "repository",
      byDefault: name,
      parse(typed) {
        const normalized = typed
          .toLowerCase()
          .replaceAll(/^https:\/\/|\/$/g, "")
          .replace(/^hub\.docker\.com\/(?:r|repository\/docker)\/([^/]+\/[^/]+).*/, "$1");
        for (const { reason } of repositoryErrors(normalized)) refuse(`the repository ${reason}`);
        if (normalized === CLUSTER_REPOSITORY) requireFitForStore(compose);
        return normalized;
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

/** Returns the reasons why a stack cannot use the cluster's image store. */
const imageStoreErrors = (compose: Compose): ValidationError[] => [
  ...storeErrors(compose.builds),
  ...reservedPortErrors(compose, { store: STORE_PORT }),
];

function requireFitForStore(compose: Compose): void {
  const errors = imageStoreErrors(compose);
  if (errors.length > 0) refuse(errors.map(({ path, reason }) => `${path}: ${reason}`).join("\n"));
}

/**
 * Prompts for a login that can pull from a repository. Returns an empty list if the user skips the login.
 * @param isFirst - Only the first registry uses `--registry-user` and REGISTRY_PASSWORD, so that no other
 * registry gets that password.
 */
async function promptForLogin(
  questions: Questions,
  repository: Repository,
  isFirst: boolean,
): Promise<Login[]> {
  const { server, path } = repository;
  const passwordLabel = server === GHCR ? "Classic token with read:packages" : "Password or token";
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
        text: isRepeated ? `${passwordLabel} (Enter for the same)` : passwordLabel,
        variable,
        isSecret: true,
        byDefault: isRepeated ? "" : undefined,
        parse: String,
      })) || login.password;

    const isFineGrained = server === GHCR && login.password.startsWith("github_pat_");
    if (isFineGrained || !(await mayPull(repository, login)))
      refuse(
        `${server} does not let ${login.username} pull ${path}. Check these names, and the ${passwordLabel.toLowerCase()}${variable && process.env[variable] ? ` in ${variable}` : ""}. Some registries also refuse a repository that does not exist yet`,
      );
  });
  return login.username === "none" ? [] : [login];
}

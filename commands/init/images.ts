/** Asks where built images go, and for the logins with which the droplet pulls private images. */
import { repositoryErrors } from "../../components/stack/build/images";
import type { Compose } from "../../components/stack/compose/compose";
import { messageOf, run } from "../process";
import { type Questions, refuse, say } from "./questions";
import { DOCKER_HUB, type Login, mayPull, type Repository, repositoryOf } from "./registry";

const GHCR = "ghcr.io";

export interface Images {
  readonly repository?: string;
  readonly logins: readonly Login[];
}

export async function askImages(questions: Questions, { file, builds }: Compose): Promise<Images> {
  const built = Object.keys(builds).map(name => file.services[name]?.image);
  const repository = built.length > 0 ? await askRepository(questions) : undefined;
  const pulled = Object.values(file.services).flatMap(({ image }) =>
    built.includes(image) ? [] : String(image),
  );
  const logins: Login[] = [];
  for (const image of new Set([...(repository ? [repository] : []), ...pulled])) {
    const wanted = repositoryOf(image);
    if (wanted.server === DOCKER_HUB && wanted.path.startsWith("library/")) continue;
    const known = logins.find(({ server }) => server === wanted.server);
    // A registry may be reachable only from the droplet.
    const isReadable = await mayPull(wanted, known).catch((error: unknown) =>
      say(`warning: ${messageOf(error)}`),
    );
    if (isReadable !== false) continue;
    if (known)
      refuse(`${known.username} may not pull ${image}. Check the image's name, and that user's permissions`);
    say(`The droplet needs a login to pull ${image}. Use a read-only one that does not expire.`);
    logins.push(await askLogin(questions, wanted, logins.length === 0));
  }
  return { repository, logins };
}

function askRepository(questions: Questions): Promise<string> {
  return questions.ask({
    text: "Repository for the built images, such as ghcr.io/team/shop",
    flag: "repository",
    async parse(typed) {
      const name = typed.toLowerCase().replaceAll(/^https:\/\/|\/$/g, "");
      for (const { reason } of repositoryErrors(name)) refuse(`it ${reason}`);
      const { server } = repositoryOf(name);
      // Without a terminal, `docker login` tries the stored login, and prompts for nothing.
      if ((await run("docker", ["login", server])).code === 0) return name;
      const advice = `this machine is not logged in to ${server}. Run \`docker login ${server}\` as a user who may push`;
      // A registry that lets everybody read may also let everybody push.
      if (!(await mayPull(repositoryOf(name)))) refuse(advice);
      say(`warning: ${advice}`);
      return name;
    },
  });
}

/** @param isFirst - The flag and the variable are for one registry, so that no other gets its password. */
async function askLogin(questions: Questions, repository: Repository, isFirst: boolean): Promise<Login> {
  const { server, path } = repository;
  const kind = server === GHCR ? "Classic token with read:packages" : "Password or token";
  const variable = isFirst ? "REGISTRY_PASSWORD" : undefined;
  for (;;) {
    const username = await questions.ask({
      text: `User at ${server}`,
      flag: isFirst ? "registryUser" : undefined,
    });
    const password = await questions.ask({ text: kind, variable, isSecret: true });
    const login = { server, username, password };
    const isFineGrained = server === GHCR && password.startsWith("github_pat_");
    if (!isFineGrained && (await mayPull(repository, login))) return login;
    const reason = `${server} does not let ${username} pull ${path}. Check these names, and the ${kind.toLowerCase()}`;
    if (variable && process.env[variable]) refuse(`${reason} in ${variable}`);
    say(`  ${reason}`);
  }
}

/** Finds an API token that works, and reports the tokens that have expired. */
import { RENEW_TOKEN, TOKEN_EXPIRED } from "../../../components/account/token";
import { withNewToken } from "../../../components/common/advice";
import type { Problem } from "../../../components/common/problem";
import { Api, ApiRefusal } from "../../common/api";
import { CommandFailed } from "../../common/process";
import { type ApiLogin, apiLoginOf } from "../../pulumi/api-login";
import type { Config } from "../../pulumi/config";
import type { StateResource } from "../../pulumi/state";
import type { AccountView } from "./account-view";

const EXPIRED: Problem = { about: "token", what: TOKEN_EXPIRED, todo: RENEW_TOKEN };
const EXPIRED_IN_STATE: Problem = {
  about: "token",
  what: "Pulumi's state still has an API token that has expired or was revoked, so a refresh or a destroy fails",
  todo: "Deploy once, which stores the new token. Until then, a refresh needs the flag `--run-program`",
};

/**
 * Inspects the account with the API token in the state, or else with the token in the configuration. If neither works,
 * `unasked` in the result says why.
 */
export async function withWorkingToken(
  state: readonly StateResource[],
  readConfig: () => Promise<Config>,
  inspect: (api: Api) => Promise<AccountView>,
): Promise<AccountView> {
  // The configuration would have to be decrypted too, so it is read only if the last update's token does not work.
  const [only, ...others] = storedLogins(state, process.env);
  try {
    if (only?.token && others.length === 0) return await inspect(new Api(only.token, only.endpoint));
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error;
  }

  try {
    const { token, endpoint } = apiLoginOf((await readConfig()).entries);
    const replaced = storedLogins(state, {}).filter(login => login.token !== token);
    const isStoredExpired = (await Promise.all(replaced.map(isExpired))).includes(true);
    if (!token)
      return {
        findings: isStoredExpired ? [EXPIRED] : [],
        unasked: "there is no API token in the configuration or the environment",
      };

    const view = await inspect(new Api(token, endpoint));
    if (!isStoredExpired) return view;
    const findings = view.findings.map(problem => ({ ...problem, todo: withNewToken(problem.todo) }));
    return { ...view, hasNewToken: true, findings: [...findings, EXPIRED_IN_STATE] };
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error;
    return error instanceof ApiRefusal && error.status === 401
      ? { findings: [EXPIRED], unasked: TOKEN_EXPIRED }
      : { findings: [], unasked: error.message };
  }
}

/**
 * Returns the different logins of the DigitalOcean providers that manage this package's resources.
 * @param env - The variables that complete a provider's settings.
 */
function storedLogins(state: readonly StateResource[], env: NodeJS.ProcessEnv): ApiLogin[] {
  const used = new Set(
    state.filter(({ urn }) => urn.includes("digitalocean-swarm:index:")).map(({ provider }) => provider),
  );
  const logins = state
    .filter(({ type, urn, id }) => type === "pulumi:providers:digitalocean" && used.has(`${urn}::${id}`))
    .map(({ inputs = {} }): ApiLogin => {
      const entries = Object.entries(inputs).map(
        ([key, value]) => [`digitalocean:${key}`, { value, secret: true }] as const,
      );
      return apiLoginOf(Object.fromEntries(entries), env);
    });
  // The default provider stores the default endpoint, and another provider may store none.
  return logins.filter((login, i) => logins.findIndex(({ token }) => token === login.token) === i);
}

async function isExpired({ token, endpoint = process.env.DIGITALOCEAN_API_URL }: ApiLogin): Promise<boolean> {
  return token !== undefined && (await new Api(token, endpoint).request("GET", "account")).status === 401;
}

/** Asks for the secrets outside the stacks' values, such as the API token and the passwords of registries. */
import {
  isForBrowsers,
  isSecretName,
  passwordIn,
} from "../../../components/applications/stack/compose/secrecy";
import { isTree, type Tree, treeOf } from "../../../components/applications/stack/compose/tree";
import { pathBelow } from "../../pulumi/config-path";
import { tokenVariable } from "../init/droplet";
import { type Questions, warn } from "../init/questions";
import { Secret } from "./production";
import { answerVariable, NONE } from "./replacements";

const TOKEN = "digitalocean:token";

/**
 * Returns the configuration with an answer in place of each secret. A secret without an answer is left out, and so is
 * its registry's login or its log driver.
 * @param rename - Is applied to the other texts.
 */
export async function promptForLogins(
  questions: Questions,
  config: Tree,
  rename: (text: string) => string,
): Promise<{ config: Tree; omitted: string[] }> {
  const omitted: string[] = [];

  async function replace(value: unknown, at: string): Promise<unknown> {
    const key = /([\w-]+)\W*$/.exec(at)?.[1] ?? "";
    const isLogin =
      typeof value === "string" &&
      ((isSecretName(key) && !isForBrowsers(key)) ||
        at.endsWith(".dockerConfig") ||
        (at.includes(".logOptions") && passwordIn(value) !== undefined));
    if (value instanceof Secret || isLogin) {
      const answer = await prompt(questions, at, value instanceof Secret ? value.value : value);
      if (!answer) omitted.push(at);
      return answer && new Secret(answer);
    }
    if (typeof value === "string") return /^stacks\b/.test(at) ? value : rename(value);

    if (Array.isArray(value)) {
      const items: unknown[] = [];
      for (const [i, item] of value.entries()) items.push(await replace(item, `${at}[${i}]`));
      return items.filter(
        item => item !== undefined && (!at.endsWith(".registries") || treeOf(item).password),
      );
    }
    if (!isTree(value)) return value;

    const tree: Tree = {};
    for (const [name, part] of Object.entries(value))
      tree[name] = await replace(part, at ? pathBelow(at, name) : name);
    // No container would start with a log driver that lacks its login.
    const lacksLogin = Object.values(treeOf(tree.logOptions)).includes(undefined);
    return lacksLogin ? { ...tree, logDriver: undefined, logOptions: undefined } : tree;
  }

  return { config: treeOf(await replace(config, "")), omitted };
}

/** An account may have only one such login, so the user may repeat production's. */
async function prompt(questions: Questions, at: string, old: string): Promise<string | undefined> {
  const variable = at === TOKEN ? tokenVariable() : answerVariable(at);
  const answer = await questions.prompt({
    text: at === TOKEN ? "DigitalOcean API token" : at,
    variable,
    isSecret: true,
    byDefault: at === TOKEN ? undefined : NONE,
    unanswered: `staging needs an API token: set ${variable}, or run this command in a terminal without --yes`,
    parse: typed => (typed === NONE ? undefined : typed),
  });
  if (answer === old.trim())
    warn(`${at} is the same as production's, so whoever can deploy staging can use it`);
  return answer;
}

/** Asks for the sample secrets that `init` cannot replace with a random value. */
import { isSigningKey } from "../../../../components/applications/stack/compose/weak-secrets";
import { sampleKeyHazards } from "../../../../components/applications/stack/sample-keys";
import { assign } from "../draft/assign";
import type { Draft } from "../draft/draft";
import { isSameSetting, servicesOf, type Setting, settingsOf } from "../draft/settings";
import { namesOf, type Suggestion } from "../draft/suggestion";
import { apply } from "../draft/verify";
import { isYes, type Questions, refuse } from "../questions";
import { replacementBlocker, weakPasswords } from "../review/passwords";
import { printNewChanges } from "../review/review";
import { type Sample, samplesOf, suggestValueFor } from "../review/samples";

/**
 * Prompts for the secrets of outside services, and for each other sample for which a deployment would be refused.
 * @param open - The ports that the firewall opens, such as `80/tcp`.
 * @param declined - The review's suggestions that are left to the user.
 */
export async function promptForSamples(
  questions: Questions,
  start: Draft,
  open: readonly string[],
  declined: readonly Suggestion[],
): Promise<Draft> {
  if (!questions.mayChange) return start;

  let draft = start;
  for (const { server } of samplesOf(start).filter(({ isOutside }) => isOutside)) {
    const sample = samplesOf(draft).find(other => isSameSetting(other.server, server));
    if (sample) draft = printNewChanges(draft, await promptForOutsideSecret(questions, sample, draft));
  }

  // A user who has declined a change has chosen its consequences.
  if (declined.some(({ changes }) => changes)) return draft;

  for (const refused of refusedSettings(draft, open)) {
    const setting = refusedSettings(draft, open).find(other => isSameSetting(other, refused));
    if (setting) draft = printNewChanges(draft, await promptToKeep(questions, setting, draft));
  }
  return draft;
}

/** Returns the variables whose sample a first deployment would refuse, except the signing keys, which have their own question. */
function refusedSettings(draft: Draft, open: readonly string[]): Setting[] {
  const secrets = [...draft.variables.values()].filter(({ isSecret }) => isSecret).map(({ value }) => value);
  const { view, sources } = draft;
  const hazards = sampleKeyHazards({ ...sources, secrets }, view.compose, view, {
    toAll: [...open],
    toSome: [],
  });

  return settingsOf(draft).filter(
    ({ service, name, value, place }) =>
      place !== "argument" &&
      !isSigningKey(name, value) &&
      hazards.some(hazard => !hazard.isAllowed && hazard.service === service.name && hazard.subject === name),
  );
}

function promptForOutsideSecret(questions: Questions, sample: Sample, draft: Draft): Promise<Draft> {
  const { server, uses } = sample;
  const where = namesOf(servicesOf(uses));
  questions.explain(
    `${where}: ${server.name} is a sample, and seems to belong to a service outside this stack.`,
  );

  return questions.prompt({
    text: `Production's value of ${server.name} (or the word random or empty)`,
    isSecret: true,
    byDefault: "empty",
    parse(typed) {
      if (typed !== "empty") {
        const suggestion = suggestValueFor(sample, draft, typed === "random" ? undefined : typed);
        return suggestion.changes ? apply(draft, suggestion) : refuse(suggestion.fix);
      }
      const named = uses.filter(({ value }) => value === server.value);
      return apply(draft, {
        where,
        what: `${server.name} is a sample`,
        fix: `Leave ${namesOf(named)} empty. Set the real value with \`digitalocean-swarm env set ${server.name}\``,
        ...assign(named, { value: "", isSecret: false }, draft),
      });
    },
  });
}

/** Prompts whether to keep a sample on which something may depend. The question has no default, because others know the sample. */
async function promptToKeep(questions: Questions, setting: Setting, draft: Draft): Promise<Draft> {
  const { name, value, service } = setting;
  const { server = setting, uses = [setting] } =
    [...weakPasswords(draft), ...samplesOf(draft)].find(secret =>
      secret.uses.some(use => isSameSetting(use, setting)),
    ) ?? {};
  const blocker = replacementBlocker(server, uses, draft) ?? "another service";
  const problem = `${service.name}: ${name} is a sample, but ${blocker} may depend on that value`;
  const advice = `${problem}. Put a real secret into an env file that is not committed, use it wherever the sample is, and run \`init\` again`;

  const isKept = await questions.prompt({
    text: `${problem}. Keep the sample, although others know it? Answer yes or no`,
    unanswered: `${advice}. To keep the sample, run \`init\` in a terminal without --yes`,
    parse: isYes,
  });
  if (!isKept) refuse(advice);

  return apply(draft, {
    where: service.name,
    what: `${name} stays a sample`,
    fix: `Store ${name} as a secret variable, so that deployments accept it`,
    changes: [{ kind: "variable", name, value, isSecret: true }],
  });
}

/** Reads the compose files twice: with all values for the manager, and with secrets masked for `pulumi preview`. */
import * as pulumi from "@pulumi/pulumi";

import { raise } from "../../common/errors";
import { type Origin, originOf } from "../../common/git";
import { log } from "../../common/log";
import { deferred, known } from "../../common/run";
import { advise } from "../../last-state/advice";
import { unreadableStateError } from "../../last-state/read";
import type { EnvSource, SavedImages } from "../../last-state/stacks";
import { nameImages, type ProvidedImages, provideImages, withImages } from "./build/images";
import { secretArgumentHazards } from "./build/known-secrets";
import { rebuildOf } from "./build/tags";
import type { Upload } from "./build/upload";
import { type Compose, inspectCompose, readCompose, type Sources } from "./compose/compose";
import { folderOf } from "./compose/load/files";
import { HIDDEN } from "./compose/load/variables";
import { isSecret } from "./compose/secrecy";
import { isRoutedUrl } from "./compose/translate/routes";
import { mapValues } from "./compose/tree";
import type { StackContext } from "./context";
import { editedEnvFileNotes } from "./edited-env-files";
import { describeFolders } from "./folders";
import { warningsOf } from "./hazard";
import { type HazardRecord, refuseNewHazards } from "./hazards";
import { envSourcesOf, lostEnvFiles } from "./lost-env-files";
import { lostLabelHazards } from "./placement";
import { closedPortWarnings, reservedPortErrors } from "./ports";
import { latestTagNotes } from "./preview/ineffective";
import { proxyStacks } from "./program-ingress";
import { isRecovered } from "./recovery";
import { sampleKeyHazards } from "./sample-keys";
import { unservedUrlErrors } from "./served-names";
import { unbuiltCodeHazards } from "./unbuilt-code";
import { secretNames, unusedVariableWarnings, variablesAsText } from "./variables";

interface RealStack extends Compose {
  /** The hash of the sources of each image that is built for the stack. */
  readonly imageSources: Record<string, string>;
  /** See `Rebuild.salt`. */
  readonly buildSalt: string;
  /** Absent if the stack builds no images. */
  readonly savedImages?: SavedImages;
  readonly origin: Origin;
  readonly hazardRecord: HazardRecord;
  /** The warnings about sample secrets, which `status` repeats. */
  readonly sampleKeys: string[];
  readonly envSources: EnvSource[];
}

/** The desired state of a stack, as read from its compose files. */
export interface Plan {
  /** The stack with all its values. Secret. */
  readonly real: pulumi.Output<RealStack>;
  /** The stack with each secret value replaced by `HIDDEN`, for display in a preview. */
  readonly redacted: pulumi.Output<Compose>;
  /** What the stack was read from. Secret. */
  readonly sources: pulumi.Output<Sources>;
  /** What must be sent to the cluster's image store before a deployment. */
  readonly upload: Promise<Upload | undefined>;
}

/**
 * Reads and validates the stack's compose files. The Outputs fail with an InvalidArgsError that lists every validation
 * error. Also logs the notes and warnings, and starts the image builds. Returns the stack both with its secret values
 * (`real`) and with placeholders (`redacted`).
 */
export function planOf(context: StackContext): Plan {
  const { errorPrefix, settingPrefix, name, args, cluster, history, openPorts, parent } = context;
  const sources = pulumi.output({
    name,
    files: pulumi.all([args.compose, args.overrides ?? []]).apply(values => values.flat()),
    settingPrefix,
    envFiles: args.envFiles,
    // The copies' values are masked in `redacted`, which must stay readable, and `real` is always secret.
    storedFiles: pulumi.unsecret(pulumi.output(args.storedFiles ?? {})),
    environment: pulumi.unsecret(pulumi.output(args.environment ?? {})),
    profiles: args.profiles ?? [],
    variables: pulumi
      .unsecret(pulumi.output(args.variables ?? {}))
      .apply(values => variablesAsText(errorPrefix, values)),
    secret: secretNames(args.variables),
    repository: args.build?.repository,
    redeploy: args.build ? (args.redeploy ?? "") : "",
  });

  const [uploading, setUpload] = deferred<Upload | undefined>();
  const variants = sources.apply(async ({ secret, repository, redeploy, ...given }) => {
    const last = await history;
    const deployed = JSON.stringify(last.deployedFor ?? []);
    const requested = { ...given, builds: repository !== undefined, folders: last.folders, deployed };
    const secrets = secret.flatMap(key => requested.variables[key] ?? []);
    const { compose: real, merged } = inspectCompose({ ...requested, secrets });
    const unserved = cluster ? await unservedUrlErrors(cluster.resource, name, real.urls) : [];
    const lostFiles = merged ? lostEnvFiles({ ...requested, secrets }, real, merged, last) : [];
    const isRecovery = lostFiles.length > 0 && (await isRecovered(context));
    if (isRecovery) for (const { path, warning } of lostFiles) void log.warn(`${path}: ${warning}`, parent);
    raise(errorPrefix, [
      ...(isRecovery ? [] : lostFiles),
      ...real.errors,
      ...reservedPortErrors(real, cluster?.ports ?? {}),
      ...unserved,
    ]);
    if (!last.isKnown && Object.keys(real.file.volumes).length > 0)
      throw unreadableStateError(`whether ${name} was renamed, and would start on empty volumes`);
    const keys = merged
      ? sampleKeyHazards({ ...requested, secrets }, real, merged, await known(openPorts))
      : [];

    const variables = mapValues(requested.variables, (value, key) => (secret.includes(key) ? HIDDEN : value));
    const redacted = readCompose({ ...requested, variables, secrets, hides: true });
    const folders = describeFolders(name, real, last.folders);

    // The user does not write the proxy's compose file.
    const latest = proxyStacks().has(context.resourceName) ? [] : latestTagNotes(redacted, settingPrefix);
    const edited = merged && settingPrefix ? editedEnvFileNotes(context.resourceName, merged) : [];
    await advise(parent, "info", [...real.notes, ...folders.notes, ...latest, ...edited]);

    // A variable that repeats a sample key is the consent to that key.
    const consents = keys.filter(({ isAllowed }) => isAllowed).map(({ subject }) => subject);
    const unused = unusedVariableWarnings(
      requested.variables,
      new Set([...(merged?.used ?? []), ...consents]),
    );
    const advice = [...real.advice, ...folders.advice];
    for (const warning of [...real.warnings, ...folders.warnings, ...unused])
      if (!advice.includes(warning)) void log.warn(warning, parent);
    await advise(parent, "warn", advice);

    // `real` masks nothing, and `redacted` masks both secret variables and values from env files. `masked` is in between: it
    // masks only the secret variables.
    const masked = secret.length > 0 ? readCompose({ ...requested, variables, secrets }) : real;
    const envSources = merged ? envSourcesOf(merged) : [];
    const passwords = real.passwords.map(([, value]) => value);
    const origin = originOf(folderOf(given.files));
    const rebuild = rebuildOf(redeploy, last);
    const building = repository !== undefined && {
      errorPrefix,
      repository,
      stack: name,
      cluster,
      settingPrefix,
      rebuild,
      history: last,
      commit: origin.commit,
      secrets: [
        ...secrets,
        ...passwords,
        ...real.envEntries.filter(entry => isSecret(...entry)).map(([, value]) => value),
      ],
      masked: masked.builds,
      deployed,
      parent,
    };
    const named = building && (await nameImages(real, merged, building));

    const hazardRecord = await refuseNewHazards(context, named ? withImages(real, named) : real, [
      ...real.hazards,
      ...context.argumentHazards,
      ...keys,
      ...(merged ? unbuiltCodeHazards(requested, merged) : []),
      ...secretArgumentHazards(real, redacted),
      ...lostLabelHazards(real, (await cluster?.lostLabels()) ?? []),
      ...(named ? named.hazards : []),
    ]);
    const { sources: imageSources, upload }: ProvidedImages = named
      ? await provideImages(real, redacted, named, building)
      : { sources: {} };

    // If a preflight check refuses the update, a running build would delay its end.
    if (upload) known(context.connection).catch(() => upload.stopBuilds());
    setUpload(upload);
    // Values from env files are normally masked in messages. Exempt those that are part of a service or image name: with
    // `POSTGRES_USER=postgres`, for example, messages must still show the image `postgres`.
    const namesIn = ({ file }: Compose) =>
      Object.entries(file.services)
        .map(([key, { image }]) => `${name}_${key} ${String(image)}`)
        .join("\n");
    const redactedNames = namesIn(redacted);
    const publicNames = namesIn(masked);
    const hidden = [...real.hidden, ...secrets].filter(value => !redactedNames.includes(value));
    const inNames = real.hidden.filter(value => publicNames.includes(value) && !passwords.includes(value));
    const volumeNames = Object.keys(redacted.file.volumes).map(key => `${name}_${key}`);
    const inVolumes = real.hidden.filter(
      value => volumeNames.some(volume => volume.includes(value)) && !passwords.includes(value),
    );

    // Only `plain` may exempt further values: a change of `hidden` or `redacted` would redeploy existing stacks.
    const routed = real.hidden.filter(value => isRoutedUrl(value, masked.urls));
    const plain = [...real.plain, ...inNames, ...inVolumes, ...routed].filter(
      value => !secrets.includes(value),
    );
    const sampleKeys = warningsOf(keys);
    const built = {
      buildSalt: rebuild.salt,
      savedImages: named && named.images.size > 0 ? named.saved : undefined,
    };
    return {
      real: { ...real, ...built, hidden, plain, imageSources, origin, hazardRecord, sampleKeys, envSources },
      redacted,
      masked,
    };
  });

  pulumi
    .all([variants.masked, openPorts])
    .apply(([compose, open]) => advise(parent, "warn", open ? closedPortWarnings(compose, open) : []));

  // No service may publish the cluster's SSH port. If the cluster is in another project, check this in a separate `apply`:
  // the port may be unknown in a preview, and waiting for it would keep the preview from reporting other validation errors.
  const real = cluster
    ? variants.real
    : pulumi.all([variants.real, args.cluster]).apply(([compose, { port = 22 }]) => {
        raise(errorPrefix, reservedPortErrors(compose, { ssh: port }));
        return compose;
      });

  return {
    real: pulumi.secret(real).apply<RealStack>(stack => stack),
    redacted: variants.redacted,
    sources: pulumi.secret(sources),
    upload: uploading,
  };
}

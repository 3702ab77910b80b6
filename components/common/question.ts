/**
 * Lets `deploy` ask for confirmation during an update, so that the program runs only once. The program logs a message of the
 * kind `question`. For a yes, `deploy` creates a file. Otherwise, `deploy` removes that file's folder.
 * The CLI loads this file too, so it imports no library.
 */

/** The path of the file that means yes. */
export const ANSWER_VARIABLE = "DIGITALOCEAN_SWARM_ANSWER";
/** The hash that the cluster's state must have. See last-state/cluster-hash.ts. */
export const STATE_VARIABLE = "DIGITALOCEAN_SWARM_STATE";
/** The hash that the resources outside the releases must have. See stack/preview/other-resources.ts. */
export const RESOURCES_VARIABLE = "DIGITALOCEAN_SWARM_RESOURCES";
/** The update keeps Pulumi's lock while it waits for the answer. */
export const ANSWER_MINUTES = 5;

export const promptsDuringUpdate = (): boolean => ANSWER_VARIABLE in process.env;

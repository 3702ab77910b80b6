import { lastState } from "./read";

/** Returns the API tokens that the last update has stored with its DigitalOcean providers. */
export const lastApiTokens = async (): Promise<readonly string[]> => (await lastState()).apiTokens;

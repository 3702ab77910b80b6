import { randomInt } from "node:crypto";

/** The seed of the scenarios that try random samples. Each run has a new seed, unless the variable `SEED` repeats one. */
export const SEED = process.env.SEED ? Number(process.env.SEED) : randomInt(1, 1_000_000);

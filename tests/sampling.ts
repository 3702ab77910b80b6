/** Chooses the examples of the property tests. tools/test-properties.sh sets both variables, and runs the files that import this one. */
const { PROPERTY_SEED, PROPERTY_EXAMPLES } = process.env;

/**
 * Returns the parameters of a fast-check property. Without the variables, each run tries the same examples.
 * @param quickRuns - The number of examples unless `PROPERTY_EXAMPLES` is set.
 */
export function sampling(quickRuns = 100): { seed: number; numRuns: number } {
  return {
    seed: PROPERTY_SEED ? Number(PROPERTY_SEED) : 1,
    numRuns: PROPERTY_EXAMPLES ? Number(PROPERTY_EXAMPLES) : quickRuns,
  };
}

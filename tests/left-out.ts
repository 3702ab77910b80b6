/**
 * Takes the place of parts that Pulumi's SDK loads by itself, and that no test needs. Each test file would spend a second on them.
 */
export {};

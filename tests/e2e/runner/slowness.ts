/**
 * How many times slower than usual the machine is, such as 10 if it is emulated. The variable `SLOWNESS` sets that factor. It
 * lengthens the scenarios' time limits, and selects the few concessions that such a machine needs.
 */
export const SLOWNESS = Number(process.env.SLOWNESS ?? 1);

if (!(SLOWNESS >= 1))
  throw new Error(`SLOWNESS is "${process.env.SLOWNESS}", but must be a number from 1 up`);

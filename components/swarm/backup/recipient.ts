const BECH32_ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
const GENERATORS = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
/** The prefix "age", expanded as the Bech32 checksum requires. */
const EXPANDED_PREFIX = [3, 3, 3, 0, 1, 7, 5];

/**
 * Returns whether a string is an age public key with a valid Bech32 checksum. A mistyped key would make every backup fail.
 * https://github.com/bitcoin/bips/blob/master/bip-0173.mediawiki
 */
export function isAgePublicKey(text: string): boolean {
  const [, data = ""] = /^age1([02-9ac-hj-np-z]{58})$/.exec(text) ?? [];
  let checksum = 1;
  for (const value of [...EXPANDED_PREFIX, ...Array.from(data, letter => BECH32_ALPHABET.indexOf(letter))]) {
    const top = checksum >>> 25;
    checksum = ((checksum & 0x1ffffff) << 5) ^ value;
    GENERATORS.forEach((generator, bit) => {
      if ((top >>> bit) & 1) checksum ^= generator;
    });
  }

  return data !== "" && checksum === 1;
}

/**
 * Returns whether Pulumi's engine has made a provider from the Pulumi stack's configuration. The engine names such a
 * provider after its version, as in `default_4_80_1`. A program may call its own provider `default`.
 *
 * The CLI loads this file too, so it imports no library.
 */
export const isDefaultProvider = (urn: string): boolean => /::default_\d+_\d+_\d+[^:]*$/.test(urn);

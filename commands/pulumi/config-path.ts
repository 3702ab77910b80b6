/** Returns the path of a nested key for `pulumi config --path`. */
export const pathBelow = (at: string, key: string): string =>
  /^[a-z_]\w*$/i.test(key) ? `${at}.${key}` : `${at}[${JSON.stringify(key)}]`;

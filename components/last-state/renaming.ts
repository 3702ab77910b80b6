/** Translates the URNs in a state to the URNs that a renamed or moved component gives to its resources. */

/** The two halves of a URN, which has the form `urn:pulumi:STACK::PROJECT::TYPES::NAME`. */
interface UrnParts {
  /** Everything before the name. `TYPES` lists the types of the resource's ancestors and its own, separated by `$`. */
  readonly path: string;
  readonly name: string;
}

export function partsOf(urn: string): UrnParts {
  const parts = urn.split("::");
  return { path: parts.slice(0, 3).join("::"), name: parts.slice(3).join("::") };
}

/** Returns whether `name` is the name of `component`, or has the form of the name of one of its resources. */
const isNamedAfter = (name: string, component: string): boolean =>
  name === component || name.startsWith(`${component}-`);

/** What follows a pool's name in the names of its nodes' resources, of its host key and of its Command. */
const POOL_SUFFIX = /^-(\d|host-key$|reconcile$)/;

/** The change from a component's former URN to its current URN. */
export class Renaming {
  public readonly former: UrnParts;
  private readonly current: UrnParts;
  /** The longer names of other components, whose resources also begin with the former name: `prod-eu` for `prod`. */
  private readonly longerNames: readonly string[];
  /** The names of the stored node pools. The pool `db` of `prod` has the same name as the cluster `prod-db`. */
  private readonly poolNames: readonly string[];

  /** @param storedUrns - The URNs of all resources in the state. */
  public constructor(formerUrn: string, currentUrn: string, storedUrns: readonly string[]) {
    this.former = partsOf(formerUrn);
    this.current = partsOf(currentUrn);
    this.longerNames = storedUrns
      .map(partsOf)
      .filter(({ path, name }) => path === this.former.path && name.startsWith(`${this.former.name}-`))
      .map(({ name }) => name);
    this.poolNames = storedUrns
      .map(partsOf)
      .filter(({ path }) => path === `${this.former.path}$digitalocean-swarm:index:NodePool`)
      .map(({ name }) => name);
  }

  /** Returns the current name of one of the component's resources, or `undefined` for any other name. */
  public nameOf(storedName: string): string | undefined {
    const isOfPool = (name: string) =>
      this.poolNames.includes(name) && POOL_SUFFIX.test(storedName.slice(name.length));
    const belongsToComponent =
      isNamedAfter(storedName, this.former.name) &&
      !this.longerNames.some(other => isNamedAfter(storedName, other) && !isOfPool(other));
    return belongsToComponent ? this.current.name + storedName.slice(this.former.name.length) : undefined;
  }

  /** Returns the current URN of the component or of one of its resources, or `undefined` for any other URN. */
  public urnOf(storedUrn: string): string | undefined {
    const { path, name: storedName } = partsOf(storedUrn);
    const name = this.nameOf(storedName);
    if (name === undefined || !`${path}$`.startsWith(`${this.former.path}$`)) return undefined;
    return `${this.current.path}${path.slice(this.former.path.length)}::${name}`;
  }
}

/**
 * Returns the renamings that apply to a state. An update that was interrupted may have stored the component under its
 * current URN, and left some of its resources under their former URNs.
 */
export function renamingsIn(
  storedUrns: readonly string[],
  currentUrn: string,
  aliases: readonly string[],
): Renaming[] {
  // Like Pulumi, prefer the current URN, and then the first alias. Any other stored alias is a different component.
  const stored = [currentUrn, ...aliases].filter(urn => storedUrns.includes(urn));
  return [...new Set(aliases)]
    .filter(alias => alias !== currentUrn && (alias === stored[0] || !stored.includes(alias)))
    .map(alias => new Renaming(alias, currentUrn, storedUrns))
    .filter(renaming => storedUrns.some(urn => renaming.urnOf(urn) !== undefined));
}

/**
 * Settings that make the lab slower, stricter or less reliable. A test can change them while the lab runs. They are not part
 * of DigitalOcean's API. Restarting the server resets them to the defaults.
 */

/**
 * The ways in which the assignment of a reserved IP can go wrong:
 * - `refused`: the request gets 422, "pending event", although the droplet lists no action in progress.
 * - `errored`: the action ends as `errored`, and the IP stays where it was.
 * - `action-missing`: the IP is assigned, but its action is never found.
 * - `stale-read`: the IP is assigned, but the next read of the IP shows no droplet.
 */
export const ASSIGNMENT_FAILURES = ["refused", "errored", "action-missing", "stale-read"] as const;
export type AssignmentFailure = (typeof ASSIGNMENT_FAILURES)[number];

/** The settings that say for how long the API lags behind a change of one resource. */
export type Lag =
  "reservedIpLagMs" | "addressLagMs" | "releaseLagMs" | "keyLagMs" | "newKeyLagMs" | "newResourceLagMs";

/** The settings that a test can change. */
export interface BehaviourSettings {
  /** The API tokens that get the status 401. The lab accepts all other tokens. @default [] */
  readonly expiredTokens: readonly string[];
  /** Time that is added to each response, in milliseconds. @default 0 */
  readonly responseMs: number;
  /** How long each action stays `in-progress` before the lab starts the operation, in milliseconds. @default 0 */
  readonly actionMs: number;
  /**
   * Delays before new droplets boot, in milliseconds. Each new droplet uses the next delay in the list, and the list repeats
   * when it is used up. DigitalOcean's droplets become active after 25 to 40 seconds.
   * @default []
   */
  readonly creationMs: readonly number[];
  /** How long a deleted droplet is still listed, in milliseconds. @default 0 */
  readonly removalMs: number;
  /**
   * How long the API refuses to delete a VPC after its last droplet was removed, or a project after a resource was moved out
   * of it, in milliseconds.
   * @default 3000
   */
  readonly membersMs: number;
  /** The maximum number of droplets in the account. At DigitalOcean, support can raise this limit. @default 25 */
  readonly dropletLimit: number;
  /**
   * Whether a new droplet gets the most recently freed addresses. By default, a freed address is reused only when no other
   * is left, because DigitalOcean rarely reuses an address immediately.
   * @default false
   */
  readonly reuseAddresses: boolean;
  /** The minimum time between two snapshots of a volume, in milliseconds. @default 600000 */
  readonly snapshotGapMs: number;
  /** How long a new certificate stays `pending`, in milliseconds. @default 3000 */
  readonly certificateMs: number;
  /** Whether certificates get the state `error`. This affects existing certificates as well as new ones. @default false */
  readonly certificatesFail: boolean;
  /** Domains that the lab treats as not delegated to DigitalOcean's name servers. @default [] */
  readonly undelegated: readonly string[];
  /** How long a new reserved IP is neither found nor listed, in milliseconds. @default 0 */
  readonly reservedIpLagMs: number;
  /** How long a droplet that has become active is reported without addresses, in milliseconds. @default 0 */
  readonly addressLagMs: number;
  /** How long a reserved IP cannot be released after it has lost its droplet, in milliseconds. @default 0 */
  readonly releaseLagMs: number;
  /** How long every second read of a new SSH key gets 404, and droplets with that key are refused, in milliseconds. @default 0 */
  readonly keyLagMs: number;
  /** How long droplets with a new SSH key are refused, although the key can be read, in milliseconds. @default 0 */
  readonly newKeyLagMs: number;
  /** How long a new tag, VPC or volume is refused in the requests for other resources, in milliseconds. @default 0 */
  readonly newResourceLagMs: number;
  /** Whether new droplets are accepted, and then disappear without booting. @default false */
  readonly dropletsVanish: boolean;
  /** Whether new load balancers get the status `errored`, and no address. @default false */
  readonly balancersFail: boolean;
  /** How the next assignments of reserved IPs go wrong. Each assignment uses up the first entry. @default [] */
  readonly assignmentFailures: readonly AssignmentFailure[];
}

const DEFAULTS: BehaviourSettings = {
  expiredTokens: [],
  responseMs: 0,
  actionMs: 0,
  creationMs: [],
  removalMs: 0,
  membersMs: 3000,
  dropletLimit: 25,
  reuseAddresses: false,
  snapshotGapMs: 600_000,
  certificateMs: 3000,
  certificatesFail: false,
  undelegated: [],
  reservedIpLagMs: 0,
  addressLagMs: 0,
  releaseLagMs: 0,
  keyLagMs: 0,
  newKeyLagMs: 0,
  newResourceLagMs: 0,
  dropletsVanish: false,
  balancersFail: false,
  assignmentFailures: [],
};

/** Holds the settings that tests can change while the lab runs, and implements the configured delays. */
export class Behaviour {
  /** One callback for each pending call of {@link pause}. Calling it cuts the pause short. */
  private readonly sleepers = new Set<() => void>();
  private readonly defaults: BehaviourSettings;
  private settings: BehaviourSettings;
  /** The number of droplets created since the last call of {@link change}. It is the position in `creationMs`. */
  private created = 0;
  /** When each lag ends, in milliseconds since the epoch, by its setting and its resource. */
  private readonly lags = new Map<string, number>();

  /** @param overrides - Settings that replace the defaults for as long as the server runs. */
  public constructor(overrides: Partial<BehaviourSettings> = {}) {
    this.defaults = { ...DEFAULTS, ...overrides };
    this.settings = this.defaults;
  }

  public get current(): BehaviourSettings {
    return this.settings;
  }

  public change(changes: Partial<BehaviourSettings>): void {
    this.settings = { ...this.settings, ...changes };
    this.created = 0;
  }

  /** Restores the default settings, and cuts all pending pauses and lags short. */
  public reset(): void {
    this.settings = this.defaults;
    this.lags.clear();
    for (const wake of this.sleepers) wake();
  }

  /** Notes that a resource has just changed, so that {@link isLagging} is true for as long as the setting says. */
  public startLag(lag: Lag, id: string | number): void {
    if (this.settings[lag] > 0) this.lags.set(`${lag}/${id}`, Date.now() + this.settings[lag]);
  }

  public isLagging(lag: Lag, id: string | number): boolean {
    return Date.now() < (this.lags.get(`${lag}/${id}`) ?? 0);
  }

  /** Removes the first entry of `assignmentFailures`, and returns that entry. */
  public nextAssignmentFailure(): AssignmentFailure | undefined {
    const [failure, ...assignmentFailures] = this.settings.assignmentFailures;
    this.settings = { ...this.settings, assignmentFailures };
    return failure;
  }

  /** Waits for the next delay in `creationMs`, to simulate the time that DigitalOcean needs to create a droplet. */
  public creation(): Promise<void> {
    const { creationMs } = this.settings;
    return this.pause(creationMs[this.created++ % creationMs.length] ?? 0);
  }

  /** Waits for `ms` milliseconds, or until the next {@link reset}. */
  public pause(ms: number): Promise<void> {
    if (ms <= 0) return Promise.resolve();
    return new Promise(resolve => {
      const wake = (): void => {
        clearTimeout(timer);
        this.sleepers.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, ms);
      this.sleepers.add(wake);
    });
  }
}

/** The settings that stay the same while a lab runs. */
export interface Settings {
  /** CIDR range of the droplets' public addresses. */
  readonly publicRange: string;
  readonly reservedIpLimit: number;
  readonly volumeLimit: number;
}

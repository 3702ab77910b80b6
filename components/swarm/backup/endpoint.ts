/** Reads the address of an S3 API in the forms that providers' control panels show. */
import type { Report } from "../../common/reader";

/** The region that a storage without regions accepts. */
export const DEFAULT_REGION = "us-east-1";
/** Serves only buckets in us-east-1: https://docs.aws.amazon.com/AmazonS3/latest/userguide/VirtualHosting.html */
export const AWS_GLOBAL = "https://s3.amazonaws.com";

/**
 * The hosts of known providers. Those without the group `region` accept the default region. Other hosts are not
 * interpreted, because `backups.example.com` may well be a server with the bucket `backups`.
 */
const PROVIDERS = [
  /s3(-fips)?(\.dualstack)?([.-](?<region>[a-z]{2}(-[a-z]+)+-\d+))?\.amazonaws\.com(\.cn)?/,
  /s3(\.(?<region>[a-z]{2}-[a-z]+-\d+))?\.wasabisys\.com/,
  /s3\.(?<region>[\w-]+)\.(backblazeb2\.com|scw\.cloud|((io|perf)\.)?cloud\.ovh\.(net|us))/,
  /(?<region>\w+)\.your-objectstorage\.com/,
  /sos-(?<region>[\w-]+)\.exo\.io/,
  /[\w-]+\.(digitaloceanspaces|linodeobjects|vultrobjects)\.com/,
  /[\da-f]{32}(\.\w+)?\.r2\.cloudflarestorage\.com/,
  /storage\.googleapis\.com/,
].map(({ source }) => new RegExp(`^((?<inHost>.+)\\.)?(?<api>${source})$`));

const ADDRESS = /^(?:https:\/\/)?([\w.-]+|\[[\da-f:]+\])(:\d{1,5})?(?:\/+(.*?)\/*)?$/;

export interface Endpoint {
  /** An https URL without a bucket or a path. */
  readonly endpoint: string;
  /** The region for which requests are signed; `undefined` if it is neither given nor implied by the host. */
  readonly region?: string;
}

/**
 * Splits an S3 address into its parts. `provider` has the named groups of the matching pattern in
 * `PROVIDERS`.
 */
function parseAddress(written: string) {
  const address = written.toLowerCase().replace(".cdn.digitaloceanspaces.com", ".digitaloceanspaces.com");
  const [, host = "", port = "", path] = ADDRESS.exec(address) ?? [];
  return { host, port, path, provider: PROVIDERS.map(pattern => pattern.exec(host)?.groups).find(Boolean) };
}

/** Returns the bucket in an address of a known provider: "" if it has none, and `undefined` for any other text. */
export function bucketIn(address: string): string | undefined {
  const { provider, path } = parseAddress(address);
  return provider && (provider.inHost ?? path ?? "");
}

/**
 * Returns an S3 endpoint as an https URL without a bucket, and its region, which is derived from the host unless it
 * is given. Reports an error if the address is malformed or names a different bucket.
 */
export function readEndpoint(given: Endpoint & { readonly bucket: string }, report: Report): Endpoint {
  const written = given.endpoint.trim();
  const { host, port, path, provider } = parseAddress(written);
  if (!host) {
    report(`"${written}" is not the https URL of an S3 API, such as https://ams3.digitaloceanspaces.com`);
    return { endpoint: written };
  }

  const endpoint = `https://${provider?.api ?? host}${port}`;
  const otherBucket = [provider?.inHost, path].find(name => name && name !== given.bucket);
  if (otherBucket)
    report(
      `"${written}" contains "${otherBucket}", but the bucket is "${given.bucket}". Write ${endpoint}, and name the bucket in \`bucket\` and any folder in \`prefix\``,
    );

  const { region } = given;
  if (endpoint !== AWS_GLOBAL)
    return { endpoint, region: region ?? (provider && (provider.region ?? DEFAULT_REGION)) };

  // Amazon's global endpoint serves only the default region, so other regions need their regional endpoint.
  const isOtherRegion = region !== undefined && region !== DEFAULT_REGION;
  return { endpoint: isOtherRegion ? `https://s3.${region}.amazonaws.com` : endpoint, region };
}

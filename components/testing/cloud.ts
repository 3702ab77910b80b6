/** Simulates the providers of DigitalOcean, TLS and Commands, for an account that has only a default VPC. */
import { isIPv4 } from "node:net";

import type * as pulumi from "@pulumi/pulumi";

import { referencedCluster } from "./referenced-cluster";
import { digitsOf, publicKeyOf, uuidOf, type Values } from "./values";

const DROPLET = "digitalocean:index/droplet:Droplet";
/** The user data of a cluster's droplets installs scripts with this prefix. */
const NODE_SCRIPTS = "/usr/local/sbin/digitalocean-swarm-";
const DEFAULT_VPC = { id: uuidOf("default VPC"), ipRange: "10.114.0.0/20" };

interface MockResource {
  readonly type: string;
  readonly name: string;
  readonly inputs: Values;
  /** The ID of an existing resource that the program reads. Empty or missing for a new resource. */
  readonly id?: string;
}

export class MockCloud {
  private droplets = 0;
  private otherAddresses = 0;
  private readonly vpcRanges = new Map<unknown, string>();

  /**
   * Returns the ID of a mocked resource, and the outputs that its provider would add. The ID is `givenId`, which
   * comes from the test's own mocks, or else the ID of an existing resource, or else a made-up ID.
   */
  public create(resource: MockResource, givenId?: string): { id: string; outputs: Values } {
    if (resource.type === DROPLET) this.droplets++;
    // The components pass the ID of a node's droplet on as a number.
    const isNode = resource.type === DROPLET && String(resource.inputs.userData).includes(NODE_SCRIPTS);
    const isUsable = !isNode || /^\d+$/.test(givenId ?? "");
    const id = [isUsable ? givenId : undefined, resource.id].find(Boolean) ?? this.newId(resource);
    return { id, outputs: this.outputsOf(resource, id) };
  }

  /**
   * Returns the result of a provider function that this package calls, or whose result a program passes to this package.
   * Any other function returns its inputs.
   */
  public call({ token, inputs }: pulumi.runtime.MockCallArgs): Values {
    const { id = DEFAULT_VPC.id, name } = inputs as Values;
    const byName = { id: (inputs as Values).id ?? uuidOf(`${token} ${String(name)}`) };
    const results: Record<string, Values> = {
      "digitalocean:index/getDomains:getDomains": { domains: [] },
      "digitalocean:index/getDroplets:getDroplets": { droplets: [] },
      "digitalocean:index/getLoadBalancer:getLoadBalancer": byName,
      "digitalocean:index/getProject:getProject": byName,
      "digitalocean:index/getRecords:getRecords": { records: [] },
      "digitalocean:index/getSshKey:getSshKey": {
        id: keyIdOf(String(name)),
        fingerprint: fingerprintOf(String(name)),
      },
      "digitalocean:index/getVolume:getVolume": byName,
      "digitalocean:index/getVolumeSnapshot:getVolumeSnapshot": byName,
      "digitalocean:index/getVpc:getVpc": { id, ipRange: this.rangeOf(id) },
    };

    return { ...(inputs as Values), ...results[token] };
  }

  /** Returns a made-up ID in the form that DigitalOcean gives to this type of resource. */
  private newId({ type, name, inputs }: MockResource): string {
    switch (type) {
      case DROPLET:
        return String(400_000_000 + this.droplets);
      case "digitalocean:index/sshKey:SshKey":
        return String(keyIdOf(name));
      case "digitalocean:index/reservedIp:ReservedIp":
        return this.nextAddress();
      case "digitalocean:index/tag:Tag":
        return tagOf(name, inputs);
      case "digitalocean:index/domain:Domain":
        return String(inputs.name);
      default:
        return type.startsWith("digitalocean:") ? uuidOf(`${type} ${name}`) : `${name}-id`;
    }
  }

  /** Returns made-up values for the outputs that the resource's real provider would compute. */
  private outputsOf({ type, name, inputs, id: existingId }: MockResource, id: string): Values {
    switch (type) {
      case "pulumi:pulumi:StackReference":
        return referencedCluster(name);
      case "command:local:Command":
      case "command:remote:Command":
        return { stdout: "", stderr: "" };
      case "tls:index/privateKey:PrivateKey":
        return {
          publicKeyOpenssh: `${publicKeyOf(name)}\n`,
          privateKeyOpenssh: `PRIVATE-${name}\n`,
          privateKeyPem: `KEY-${name}`,
        };
      case "tls:index/certRequest:CertRequest":
        return { certRequestPem: `REQUEST-${name}` };
      case "tls:index/selfSignedCert:SelfSignedCert":
      case "tls:index/locallySignedCert:LocallySignedCert":
        return { certPem: `CERTIFICATE-${name}` };
      case "digitalocean:index/sshKey:SshKey":
        return { name, fingerprint: fingerprintOf(name) };
      case "digitalocean:index/volume:Volume":
        return { name, volumeUrn: `do:volume:${name}` };
      case "digitalocean:index/volumeSnapshot:VolumeSnapshot":
        return { minDiskSize: 10 };
      case "digitalocean:index/tag:Tag":
        return { name: tagOf(name, inputs) };
      case "digitalocean:index/certificate:Certificate":
        return { name };
      case "digitalocean:index/vpc:Vpc":
        this.vpcRanges.set(id, typeof inputs.ipRange === "string" ? inputs.ipRange : "10.116.0.0/20");
        return { ipRange: this.rangeOf(id), default: false };
      case "digitalocean:index/reservedIp:ReservedIp":
        // The ID of a reserved IP is its address, unless the test's own mocks have made the ID up.
        return { ipAddress: [existingId, id].find(text => isIPv4(text ?? "")) ?? this.nextAddress() };
      case "digitalocean:index/databaseCluster:DatabaseCluster":
        return databaseOf(name, inputs);
      case "digitalocean:index/spacesBucket:SpacesBucket":
        return {
          name: `${name}-${digitsOf(name, 7)}`,
          endpoint: `${regionOf(inputs)}.digitaloceanspaces.com`,
        };
      case "digitalocean:index/spacesKey:SpacesKey":
        return { accessKey: `DO${digitsOf(name, 18).toUpperCase()}`, secretKey: digitsOf(id, 43) };
      case "digitalocean:index/loadBalancer:LoadBalancer":
        return { ip: this.nextAddress() };
      case DROPLET:
        return this.droplet(name, id, inputs);
      default:
        return {};
    }
  }

  /** Returns a made-up name and addresses for the droplet that was just created. */
  private droplet(name: string, id: string, inputs: Values): Values {
    const { vpcUuid = DEFAULT_VPC.id, ipv6, publicNetworking } = inputs;
    const hostNumber = 9 + this.droplets;
    return {
      name: `${name}-${digitsOf(name, 7)}`,
      dropletUrn: `do:droplet:${id}`,
      ipv4Address: publicNetworking === false ? "" : addressIn("203.0.113.0/24", hostNumber),
      ipv4AddressPrivate: addressIn(this.rangeOf(vpcUuid), hostNumber),
      ipv6Address: ipv6 === true ? `2001:db8::${hostNumber}` : "",
      vpcUuid,
    };
  }

  private nextAddress(): string {
    return addressIn("198.51.100.0/24", ++this.otherAddresses);
  }

  private rangeOf(vpcId: unknown): string {
    return this.vpcRanges.get(vpcId) ?? DEFAULT_VPC.ipRange;
  }
}

const tagOf = (name: string, inputs: Values): string =>
  typeof inputs.name === "string" ? inputs.name : `${name}-tag`;

const regionOf = ({ region }: Values): string => (typeof region === "string" ? region : "nyc3");

const keyIdOf = (name: string): number => 50_000_000 + parseInt(digitsOf(name, 5), 16);

const fingerprintOf = (name: string): string => digitsOf(name, 32).replace(/..(?!$)/g, "$&:");

/** Returns the address and the login of a managed database. */
function databaseOf(name: string, { engine }: Values): Values {
  const host = `${digitsOf(name, 7)}.db.example.com`;
  const privateHost = `private-${host}`;
  const login = { user: "doadmin", password: digitsOf(name, 24), port: 25_060, database: "defaultdb" };
  const scheme = engine === "pg" ? "postgresql" : String(engine);
  const uriAt = (address: string): string =>
    `${scheme}://${login.user}:${login.password}@${address}:${login.port}/${login.database}`;
  return { ...login, host, privateHost, uri: uriAt(host), privateUri: uriAt(privateHost) };
}

/** Returns the address that is `offset` addresses after the start of a CIDR range. */
function addressIn(range: string, offset: number): string {
  const bytes = Buffer.from(range.split(".").map(part => parseInt(part)));
  bytes.writeUInt32BE(bytes.readUInt32BE() + offset);
  return bytes.join(".");
}

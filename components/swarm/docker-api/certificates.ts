import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";

import { ifCreated } from "../../common/skipped";

/** A private key and its certificate, in PEM format. */
export interface KeyPair {
  readonly certificate: pulumi.Output<string>;
  /** Secret. */
  readonly key: pulumi.Output<string>;
}

/** Validity of the CA certificate (ten years) and of the other certificates (one year), in hours. */
const CA_HOURS = 87_600;
const HOURS = 8_760;
/** A certificate is renewed by the first `pulumi up` that runs within 30 days of its expiry. */
const EARLY_HOURS = 720;

/** A certificate authority that is used only for one cluster's Docker API. */
export class Authority {
  public readonly certificate: pulumi.Output<string>;
  private readonly key: tls.PrivateKey;

  /** @param prefix - The prefix of all resource names. A different prefix creates a new certificate authority. */
  public constructor(
    private readonly prefix: string,
    private readonly opts: pulumi.CustomResourceOptions,
  ) {
    this.key = this.privateKey("ca");
    const root = new tls.SelfSignedCert(
      `${prefix}-ca`,
      {
        privateKeyPem: this.key.privateKeyPem,
        subject: { commonName: `${prefix} certificate authority` },
        isCaCertificate: true,
        setSubjectKeyId: true,
        validityPeriodHours: CA_HOURS,
        earlyRenewalHours: EARLY_HOURS,
        allowedUses: ["cert_signing", "crl_signing"],
      },
      // The subject contains the cluster's name. A new name must not invalidate the certificates that users have saved.
      { ...opts, ignoreChanges: ["subject"] },
    );

    this.certificate = ifCreated(root, root.certPem);
  }

  /** Issues a certificate for a server with these names and addresses. */
  public server(
    name: string,
    dnsNames: pulumi.Input<string>[],
    ipAddresses: pulumi.Input<string>[],
  ): KeyPair {
    return this.issue(name, "server_auth", { dnsNames, ipAddresses });
  }

  /** Issues a TLS client certificate. */
  public client(name: string): KeyPair {
    return this.issue(name, "client_auth", {});
  }

  /** Creates a private key, and a certificate for that key that this authority signs. */
  private issue(
    name: string,
    use: "server_auth" | "client_auth",
    subject: Pick<tls.CertRequestArgs, "dnsNames" | "ipAddresses">,
  ): KeyPair {
    const key = this.privateKey(name);
    const request = new tls.CertRequest(
      `${this.prefix}-${name}`,
      { privateKeyPem: key.privateKeyPem, subject: { commonName: name }, ...subject },
      this.opts,
    );

    const signed = new tls.LocallySignedCert(
      `${this.prefix}-${name}`,
      {
        certRequestPem: request.certRequestPem,
        caPrivateKeyPem: this.key.privateKeyPem,
        caCertPem: this.certificate,
        validityPeriodHours: HOURS,
        earlyRenewalHours: EARLY_HOURS,
        allowedUses: ["digital_signature", use],
      },
      this.opts,
    );

    return {
      certificate: ifCreated(signed, signed.certPem),
      key: pulumi.secret(ifCreated(key, key.privateKeyPem)),
    };
  }

  /** Creates an ECDSA key as a Pulumi resource. */
  private privateKey(name: string): tls.PrivateKey {
    return new tls.PrivateKey(
      `${this.prefix}-${name}`,
      { algorithm: "ECDSA", ecdsaCurve: "P256" },
      this.opts,
    );
  }
}

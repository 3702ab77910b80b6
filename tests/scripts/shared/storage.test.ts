import { spawnSync } from "node:child_process";

import { SCRIPTS } from "../helpers/fake-host";

/** Amazon's own examples, with the keys that they are made with. */
const EXAMPLE = `Storage("", "us-east-1", "", "", "AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY")`;
const EMPTY = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

/** https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html */
test.each([
  ["?lifecycle=", "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"],
  ["?max-keys=2&prefix=J", "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"],
])("a request for %s has the signature that Amazon says it has", (query, signature) => {
  const url = `https://examplebucket.s3.amazonaws.com/${query}`;
  const program = `from shared.storage import Storage, sign; print(sign(${EXAMPLE}, "GET", "${url}", "${EMPTY}", "20130524T000000Z")["Authorization"])`;
  const { stdout, stderr } = spawnSync("python3", ["-B", "-c", program], { cwd: SCRIPTS, encoding: "utf8" });
  expect({ stdout, stderr }).toEqual({
    stdout: `AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request, SignedHeaders=host;x-amz-content-sha256;x-amz-date, Signature=${signature}\n`,
    stderr: "",
  });
});

import * as pulumi from "@pulumi/pulumi";

import { untilProxySwitches } from "../../../../components/applications/ingress/switch";
import { deferred } from "../../../../components/common/run";
import * as urls from "../../../../components/network/url-check";
import * as mocked from "../../../../components/surroundings/mocked";
import { quiet, startRecording } from "../../helpers/mocks";

let proxy: pulumi.Resource;
const wait = (turnsOn: boolean, ended: Promise<pulumi.Resource>) =>
  untilProxySwitches(
    { turnsOn, balancerAddress: "127.0.0.1" },

    { ready: Promise.resolve(), ended },
    proxy,
  );

beforeEach(async () => {
  await startRecording();
  proxy = new pulumi.ComponentResource("test:index:Proxy", "proxy");
  await quiet();
  jest.spyOn(mocked, "hasEngine").mockReturnValue(true);
  jest.spyOn(pulumi.log, "info").mockResolvedValue();
});
afterEach(() => jest.restoreAllMocks());

test.each([true, false])(
  "the DNS records change when the health check turns %s, before the deployment ends",
  async turnsOn => {
    const check = jest.spyOn(urls, "isProxyUp").mockResolvedValueOnce(!turnsOn).mockResolvedValue(turnsOn);
    expect(await wait(turnsOn, deferred<pulumi.Resource>()[0])).toEqual([]);
    expect(check).toHaveBeenCalledTimes(2);
  },
);

test("if this machine cannot reach the new load balancer, the DNS records depend on the deployment", async () => {
  jest.spyOn(urls, "isProxyUp").mockResolvedValue(false);
  expect(await wait(true, Promise.resolve(proxy))).toEqual([proxy]);
});

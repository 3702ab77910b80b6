import { released, type Shop, web } from "../../helpers/released-stack";

const WORKER = "web-0";
const LABELLED = { deploy: { labels: { "digitalocean-swarm.assets": "/app/assets" } } };

interface Folder {
  readonly images: Record<string, string>;
}

/** Returns a stack whose tasks can run only on the worker. */
async function shopOnWorker(): Promise<Shop> {
  const shop = await released();
  shop.host.engine.nodeId = "manager-0";
  for (const node of ["manager-0", "web-1"]) shop.host.engine.node(node).Spec.Availability = "drain";
  return shop;
}

/** Lets the worker respond with these lists of volumes, and returns the images that each call has named. */
function respond({ host }: Shop, gaps: (volumes: string[]) => object = () => ({})): string[][] {
  const calls: string[][] = [];
  host.engine.asks.answers.set(WORKER, (name, [argument]) => {
    if (/^(scan|save)/.test(name)) return (argument as object[]).map(subject => ({ subject, findings: [] }));
    if (name !== "exchange_files") return {};

    const images = (argument as Folder[]).flatMap(folder => Object.entries(folder.images));
    calls.push(images.map(([, image]) => image.replace(/@.*/, "")));
    return { without_image: [], empty: [], ...gaps(images.map(([volume]) => volume)) };
  });
  return calls;
}

test("only a release with the label calls a node for assets, and so does its rollback", async () => {
  const shop = await shopOnWorker();
  const calls = respond(shop);
  await shop.release(web(1));
  await shop.release(web(2));
  expect(calls).toEqual([]);

  expect(await shop.release(web(3, LABELLED))).not.toMatch(/warning/);
  expect(calls[0]).toEqual(["built/app:3", "built/app:2"]);

  await shop.rollBack();
  expect(calls.at(-1)).toEqual(["built/app:2", "built/app:3"]);
});

test("a node that cannot copy the files blocks neither a release nor a rollback", async () => {
  const shop = await shopOnWorker();
  const warning = /warning: .*shop_web may lack each other's assets on web-0.*: the node lacks Python/;

  expect(await shop.release(web(1, LABELLED))).not.toMatch(warning);
  expect(await shop.release(web(2, LABELLED))).toMatch(warning);
  expect(await shop.rollBack()).toMatch(warning);
  expect(shop.images).toEqual({ web: "built/app:1" });
});

test("a folder without files, and an image that a node cannot pull, are named", async () => {
  const shop = await shopOnWorker();
  respond(shop, volumes => ({ empty: volumes.slice(0, 1), without_image: volumes.slice(1) }));

  expect(await shop.release(web(1, LABELLED))).toMatch(/warning: .*shop_web has no files in \/app\/assets/);
  expect(await shop.release(web(2, LABELLED))).toMatch(/warning: .*the node has not pulled built\/app:1/);
});

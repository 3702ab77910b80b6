/** Neither Git's history nor an env file reaches an image or a folder that a web server publishes. */
import { existsSync } from "node:fs";

import type { Contents } from "../../../unit/helpers/compose/folder";
import { built, commit, interview, printed, programs } from "../../helpers/init";

const ignored = (): string[] => programs.read(".dockerignore").split("\n");
const APACHE = "FROM php:8-apache\nCOPY . /var/www/html";

describe(".git", () => {
  test.each<[string, Contents, boolean]>([
    ["RUN apt-get install git make && git clone https://example.com/tool", {}, true],
    ["RUN git describe --tags >VERSION", {}, false],
    ["COPY .git/HEAD .", {}, false],
    ["RUN make", { Makefile: "VERSION = $(shell git rev-parse HEAD)" }, false],
    ["RUN npm ci", { Makefile: "VERSION = $(shell git rev-parse HEAD)" }, true],
    ["RUN npm run build", { "package.json": '{"scripts":{"build":"V=$(git rev-parse HEAD) vite"}}' }, false],
    ["RUN npm ci", { "package.json": '{"scripts":{"release":"git tag v1"}}' }, true],
    ["RUN bundle install", { "shop.gemspec": "s.files = `git ls-files`.split" }, false],
    ["RUN pip install .", { "pyproject.toml": "[tool.setuptools_scm]" }, false],
  ])("with %j and %j is ignored: %s", async (line, files, isIgnored) => {
    await interview({
      ...files,
      "compose.yaml": built(),
      Dockerfile: `FROM debian\nWORKDIR /app\nCOPY . .\n${line}`,
    });
    expect([ignored().includes(".git"), printed.includes("the image gets .git")]).toEqual([
      isIgnored,
      !isIgnored,
    ]);
  });

  test("is ignored in a published folder, even if the build runs Git", async () => {
    await interview({ "compose.yaml": built(), Dockerfile: `${APACHE}\nRUN git describe` });
    expect(ignored()).toContain(".git");
  });

  test("is not added a second time", async () => {
    await interview({ "compose.yaml": built(), ".dockerignore": "/.git/\n" });
    expect(ignored()).not.toContain(".git");
  });
});

test("the file of a secret is ignored", async () => {
  const compose = `${built("secrets: [token]")}secrets: { token: { file: keys/token.txt } }`;
  await interview({ "compose.yaml": compose, "keys/token.txt": "made-up-4f9a2c71d0" }, {}, { yes: true });
  expect(ignored()).toContain("keys/token.txt");
  expect(printed).not.toContain("warning");
});

describe("an env file", () => {
  const ENV = "MAIL_KEY=made-up-4f9a2c71d0\n";
  const SITE = `${APACHE}\n`;

  test.each([
    [APACHE, 'environment: { KEY: "${MAIL_KEY}" }'],
    [APACHE, "env_file: .env"],
    [APACHE, "volumes: [.:/var/www/html]"],
    [APACHE, "volumes: [./.env:/var/www/html/.env]"],
    ["FROM wordpress:6\nCOPY . /var/www/html", ""],
    ["FROM nginx\nCOPY . /usr/share/nginx/html", ""],
    ["FROM httpd\nCOPY . /usr/local/apache2/htdocs", ""],
    ["FROM python\nWORKDIR /app\nCOPY . .\nCMD python -m http.server", ""],
    ['FROM busybox\nWORKDIR /app\nCOPY . .\nCMD ["httpd", "-f"]', ""],
  ])("that %j with {%s} would publish is passed in the environment", async (Dockerfile, keys) => {
    const files = { "compose.yaml": built(keys), Dockerfile, "index.php": "<?php" };
    commit(files);
    const { web } = (await interview({ ...files, ".env": ENV })).containers;

    expect([web?.files, web?.environment.MAIL_KEY]).toEqual([{}, "made-up-4f9a2c71d0"]);
    expect(ignored()).toEqual(expect.arrayContaining([".env", ".git"]));
  });

  const BUILDING = {
    "compose.yaml": built(),
    Dockerfile: "FROM node\nWORKDIR /app\nCOPY . .\nRUN npm run build",
  };

  test.each(["", "RUN if [ ! -f .env ]; then cp sample .env; fi"])(
    "with a secret leaves an image whose build runs a command and %j",
    async line => {
      await interview({ ...BUILDING, Dockerfile: `${BUILDING.Dockerfile}\n${line}`, ".env": ENV });
      expect(ignored()).toContain(".env");
      expect(printed).toContain("For `docker compose up`");
    },
  );

  test.each<[string, Contents]>([
    [".env", { ".env": `${ENV}VITE_API=https://api.example.com` }],
    ["packages/api/.env", { "packages/api/.env": ENV }],
  ])(
    "%s, which the build or the code may need, stops `init` until the user ignores it",
    async (file, files) => {
      await expect(interview({ ...BUILDING, ...files }, {}, { yes: true })).rejects.toThrow(
        `Add the line \`${file}\``,
      );
      expect(existsSync("deploy")).toBe(false);

      await interview({ ...BUILDING, ...files, ".dockerignore": file }, {}, { yes: true });
      expect(printed).not.toContain("into the image");
    },
  );

  test("that only a source mount has is not mounted into the published folder", async () => {
    const files = {
      "compose.yaml": built("volumes: [.:/var/www/html]"),
      Dockerfile: APACHE,
      ".dockerignore": ".env",
    };
    const { web } = (await interview({ ...files, ".env": ENV })).containers;
    expect([web?.files, web?.environment]).toEqual([{}, { MAIL_KEY: "made-up-4f9a2c71d0" }]);
  });

  test.each([
    `${SITE}ENV APACHE_DOCUMENT_ROOT=/var/www/html/public`,
    `${SITE}RUN sed -i 's!/var/www/html!/var/www/html/public!g' /etc/apache2/sites-available/*.conf`,
    `${SITE}COPY site.conf /etc/apache2/sites-enabled/000-default.conf`,
    SITE.replace("apache", "fpm"),
    `${SITE.replace("apache", "cli")}WORKDIR /var/www/html\nCMD php -S 0.0.0.0:3000 -t public`,
  ])("above the published folder of %j is mounted", async Dockerfile => {
    const conf = Dockerfile.includes("site.conf") && { "site.conf": "  DocumentRoot /var/www/html/public" };
    const { web } = (await interview({ ...conf, "compose.yaml": built(), Dockerfile, ".env": ENV }))
      .containers;
    expect(web?.files).toEqual({ "/var/www/html/.env": ENV });
  });
});

/** Finds the folders whose files a service's web server gives to any visitor. */
import * as path from "node:path";

import { isInside } from "../../../../components/applications/stack/compose/translate/folders";
import type { Draft } from "../draft/draft";
import type { ServiceView } from "../draft/view";
import { startScriptOf } from "../review/commands";
import { proxyConfiguration } from "../review/services";

/** Web servers, by their image or command, and the folder that each publishes unless it is configured otherwise. */
const DEFAULT_ROOTS: readonly (readonly [RegExp, string])[] = [
  [
    /[:-]apache\b|\bapache2?(ctl|-foreground)\b|(^|\/)(wordpress|drupal|joomla)\b(?!\S*(fpm|cli))/,
    "/var/www/html",
  ],
  [/^(\S*\/)?httpd\b/, "/usr/local/apache2/htdocs"],
  [/^(\S*\/)?nginx\b/, "/usr/share/nginx/html"],
  [/\bnginx\b/, "/var/www/html"],
  [/\bcaddy\b/, "/usr/share/caddy"],
];

/** Commands that publish their working directory, and the argument that chooses another folder. */
const FILE_SERVERS: readonly (readonly [RegExp, RegExp])[] = [
  [/\bhttpd .*-f\b.*/, / -h (\S+)/],
  [/\bhttp\.server\b.*/, / (?:-d|--directory)[ =](\S+)/],
  [/\bphp .*-S .*/, / -t (\S+)/],
  [/\bhttp-server\b.*/, /^\S+ ([^-\s]\S*)/],
];

const ROOT_VARIABLE = /DOC(UMENT)?_?ROOT$|^WEB_?ROOT$/;
const ROOT_DIRECTIVE = /(?:\bDocumentRoot|^\s*root(?: \*)?)\s+"?(\/[\w./-]*)/gim;
/** Matches a command such as `sed -i s!/var/www/html!/app/public!g /etc/apache2/sites-available/*.conf`. */
const REPLACED_ROOT = /\bs([^\w\s])(?:DocumentRoot )?\/var\/www\/html\/?\1(?:DocumentRoot )?(\/[\w./-]*)/g;

/** Returns whether a path in a service's container is in a folder that the service's web server publishes. */
export const isPublished = (target: string, service: ServiceView, draft: Draft): boolean =>
  webRootsOf(service, draft).some(root => isInside(target, root));

function webRootsOf(service: ServiceView, draft: Draft): string[] {
  const { declared, stage } = service;
  const start = startScriptOf(service);
  const workdir = declared.working_dir ?? stage?.workdir ?? "/";
  const served = FILE_SERVERS.flatMap(([server, argument]) => {
    const command = server.exec(start)?.[0];
    return command ? path.resolve(workdir, argument.exec(command)?.[1] ?? ".") : [];
  });
  if (served.length > 0) return served;

  const imageAndStart = `${stage?.base ?? declared.image} ${start}`;
  const defaultRoot = DEFAULT_ROOTS.find(([server]) => server.test(imageAndStart))?.[1];
  if (!defaultRoot) return [];

  const configured = configuredRootsOf(service, draft);
  return configured.length > 0 ? configured : [defaultRoot];
}

/** Returns the document roots that a service's variables, configuration files and Dockerfile set. */
function configuredRootsOf(service: ServiceView, draft: Draft): string[] {
  const { stage, environment } = service;
  const variables = Object.entries({ ...stage?.environment, ...environment });
  const buildCommands = (stage?.runs ?? []).map(({ words }) => words.join(" ")).join("\n");

  return [
    ...variables.flatMap(([name, value]) => (ROOT_VARIABLE.test(name) && value.startsWith("/") ? value : [])),
    ...[...proxyConfiguration(service, draft).matchAll(ROOT_DIRECTIVE)].flatMap(([, root]) => root ?? []),
    ...[...buildCommands.matchAll(REPLACED_ROOT)].flatMap(([, , root]) => root ?? []),
  ];
}

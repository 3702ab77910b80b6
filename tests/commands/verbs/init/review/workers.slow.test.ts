/** A release lets background jobs finish. */
import type { Command } from "../../../../../commands/verbs/init/review/worker-commands";
import type { Contents } from "../../../../unit/helpers/compose/folder";
import { APP, built, interview, printed, readBack } from "../../../helpers/init";

/** Returns how a service beside the site is stopped, after `init`. */
async function stopOf(keys: string, files: Contents = {}, name = "other") {
  const compose = built("", `${name}: { build: ., ${keys} },`);
  const { services } = await interview({ "compose.yaml": compose, ...files }, {}, { yes: true });
  expect(services.web?.stop_grace_period).toBeUndefined();
  const { command, entrypoint, stop_grace_period: grace, stop_signal: signal, init } = services[name] ?? {};
  return { command: command ?? entrypoint, grace, signal, init };
}

test.each<[Command, Command]>([
  ["bundle exec sidekiq", "bundle exec sidekiq --timeout 290"],
  [
    "bin/sidekiq -C config/sidekiq.yml -q sidekiq",
    "bin/sidekiq --timeout 290 -C config/sidekiq.yml -q sidekiq",
  ],
  [
    ["bundle", "exec", "sidekiq", "-c", "5"],
    ["bundle", "exec", "sidekiq", "--timeout", "290", "-c", "5"],
  ],
  ['sh -c "bundle exec sidekiq"', 'sh -c "exec bundle exec sidekiq --timeout 290"'],
  [
    `bash -lc 'echo start sidekiq && wait-for -t 5 db; A="b; c" sidekiq 2>&1'`,
    `bash -lc 'echo start sidekiq && wait-for -t 5 db; A="b; c" exec sidekiq --timeout 290 2>&1'`,
  ],
  [
    ["/bin/sh", "-c", "rm -f tmp/sidekiq.pid\nexec sidekiq -c $$THREADS\n"],
    ["/bin/sh", "-c", "rm -f tmp/sidekiq.pid\nexec sidekiq --timeout 290 -c $THREADS\n"],
  ],
  ["dramatiq app --queues a b", "dramatiq --worker-shutdown-timeout 290000 app --queues a b"],
  ["sh -c 'sleep 5 && celery -A shop worker'", "sh -c 'sleep 5 && exec celery -A shop worker'"],
  ["sh -c 'cd /srv/sidekiq && sidekiq'", "sh -c 'cd /srv/sidekiq && exec sidekiq --timeout 290'"],
  ["gosu sidekiq bundle exec sidekiq", "gosu sidekiq bundle exec sidekiq --timeout 290"],
  [
    ["gosu", "dramatiq", "uv", "run", "dramatiq", "app"],
    ["gosu", "dramatiq", "uv", "run", "dramatiq", "--worker-shutdown-timeout", "290000", "app"],
  ],
  ...[
    "sidekiq -t 25",
    "bundle exec good_job start",
    "celery --app shop worker",
    "rq worker high",
    "php artisan queue:work --timeout=90",
    "php artisan horizon",
  ].map((command): [Command, Command] => [command, command]),
])("%j gets five minutes, and becomes %j", async (written, command) => {
  expect(await stopOf(`command: ${JSON.stringify(written)}`)).toEqual({ command, grace: "5m" });
  expect(printed).not.toContain("warning: other");
});

test.each([
  ["command: sidekiq, stop_grace_period: 1m30s", "sidekiq --timeout 80", "1m30s"],
  ["command: sidekiq, stop_grace_period: 30s", "sidekiq", "30s"],
  ["command: sidekiq, stop_grace_period: 20s", "sidekiq --timeout 10", "20s"],
  ["command: sidekiq --timeout=600", "sidekiq --timeout=600", "610s"],
  ["command: sidekiq -t 60, stop_grace_period: 1m", "sidekiq -t 60", "70s"],
  ["command: sidekiq -t 55, stop_grace_period: 1m", "sidekiq -t 55", "1m"],
  ["entrypoint: sidekiq", "sidekiq --timeout 290", "5m"],
  ["command: good_job, environment: [GOOD_JOB_SHUTDOWN_TIMEOUT=590]", "good_job", "10m"],
  ["command: php artisan queue:work --timeout=900", "php artisan queue:work --timeout=900", "910s"],
])("{%s} gets the command %j and the grace period %s", async (keys, command, grace) =>
  expect(await stopOf(keys)).toEqual({ command, grace }),
);

test("a command keeps its variables", async () => {
  const compose = built("", 'other: { build: ., command: "sidekiq -c ${THREADS:-5}" },');
  await interview({ "compose.yaml": compose }, {}, { yes: true });
  expect(readBack({ THREADS: "9" }).services.other?.command).toBe("sidekiq --timeout 290 -c 9");
});

test.each<[string, Contents, string]>([
  ["sidekiq", { "config/sidekiq.yml": ":concurrency: 5\r\n:timeout: 400\r\n" }, "410s"],
  ["sidekiq -C config/exports.yml", { "config/exports.yml": ":timeout: 900" }, "910s"],
  ["bin/jobs", { "config/application.rb": "config.solid_queue.shutdown_timeout = 10.minutes" }, "610s"],
])("the timeout in the files of %s stays", async (command, files, grace) => {
  expect(await stopOf(`command: ${command}`, files)).toEqual({ command, grace });
  expect(printed).not.toContain("warning: other");
});

test.each<[string, Contents, string]>([
  ["./bin/jobs", {}, "config.solid_queue.shutdown_timeout = 290.seconds"],
  ["./worker.sh", { "worker.sh": "exec sidekiq" }, "Add `--timeout 290` where your script starts Sidekiq"],
  ["make sidekiq", {}, "Add `--timeout 290` where your script starts Sidekiq"],
  [
    "./worker.sh",
    { "worker.sh": "bundle exec sidekiq -t 60" },
    "does not pass the stop signal on to Sidekiq",
  ],
  ["sh -c 'rq worker | tee log'", {}, "does not pass the stop signal on to RQ"],
])("%s needs an edit by the user", async (command, files, advice) => {
  expect(await stopOf(`command: "${command}"`, files)).toEqual({ command, grace: "5m" });
  expect(printed).toContain(advice);
});

test.each([
  ["rake resque:work", "ruby", "SIGQUIT"],
  ["python manage.py run_huey", "python", "SIGINT"],
  ["php artisan horizon", "php:8-fpm", "SIGTERM"],
])("%s in %s is stopped with %s", async (command, base, signal) => {
  const files = { Dockerfile: APP.Dockerfile.replace("node", `${base}\nRUN install pcntl`) };
  expect(await stopOf(`command: "${command}"`, files)).toEqual({ command, grace: "5m", signal });
});

test.each([
  ["worker", "command: node main.js"],
  ["mailer", "command: node mail.js, restart: always"],
])("the unknown worker %s cannot ignore the signal", async (name, keys) =>
  expect(await stopOf(keys, {}, name)).toMatchObject({ grace: "5m", init: true }),
);

test.each([
  "command: celery -A shop beat",
  "command: gunicorn --workers 3 app",
  "command: rake db:migrate",
  "command: node api.js, restart: always, expose: [4000]",
])("{%s} is no worker", async keys => expect((await stopOf(keys)).grace).toBeUndefined());

test.each([
  ". ./work.sh",
  "source work.sh",
  "URL=`cat url` ./work",
  "./work; exit 1",
  "${WORK:-cd app}",
  "python <<END\nwork()\nEND",
])("the script %j gets no `exec`, which would break it", async script => {
  await stopOf(`command: [bash, -c, ${JSON.stringify(script)}]`, {}, "worker");
  expect(printed).toContain("stop_grace_period");
  expect(printed).not.toContain("`exec`");
});

test.each([
  ["huey_consumer shop.huey --graceful-signal=TERM --shutdown-timeout=600", undefined, "610s"],
  ["huey_consumer shop.huey -g TERM", undefined, "5m"],
  ["huey_consumer shop.huey -g INT", "SIGINT", "5m"],
  ["env GRACEFUL_TERM=1 rake resque:work", undefined, "5m"],
  ["env TERM_CHILD=1 rake resque:work", "SIGQUIT", "5m"],
])("%s gets the signal %s and %s", async (command, signal, grace) => {
  expect(await stopOf(`command: ${command}`)).toMatchObject({ signal, grace });
});

test.each([
  ["pdo_mysql", undefined],
  ["pdo_mysql pcntl", "5m"],
])("Laravel in the official image with %s gets the grace period %s", async (extensions, grace) => {
  const Dockerfile = `FROM php:8.4-apache\nRUN docker-php-ext-install ${extensions}\nCOPY . .`;
  expect(await stopOf("command: php artisan queue:work", { Dockerfile })).toMatchObject({ grace });
  expect(printed.includes("lacks the PHP extension pcntl")).toBe(grace === undefined);
});

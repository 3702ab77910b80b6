/** How the common programs for background jobs stop, according to their documentation. */

export interface WorkerProgram {
  readonly name: string;
  /** Matches the words that start the worker. */
  readonly start: RegExp;
  /** The signal at which it finishes its jobs, unless that is SIGTERM. */
  readonly signal?: string;
  /** Matches the worker's own setting for that signal, in its command or in its environment. */
  readonly ownSignal?: RegExp;
  /** The PHP extension without which it handles no signal. */
  readonly phpExtension?: string;
  /** Its own limit on the wait for its jobs. */
  readonly timeout?: Timeout;
}

export interface Timeout {
  /** Finds the number in the worker's command, or in its environment, which is written as `NAME=value`. */
  readonly given?: RegExp;
  /** Finds the number in one of the application's files. */
  readonly configured?: { readonly files: readonly string[]; readonly pattern: RegExp };
  /** Finds a file that the command names in place of those files. */
  readonly namedFile?: RegExp;
  readonly unitsPerSecond?: number;
  /** Absent if the default needs no change. */
  readonly defaultSeconds?: number;
  /** The option that sets the timeout. */
  readonly option?: string;
  /** Says how to set a timeout that has no option. */
  readonly advice?: (seconds: number) => string;
}

/** Matches a program with or without its folder, but not a file such as `sidekiq.yml`. */
const program = (words: string): RegExp => new RegExp(`(?<![\\w./:=-])([\\w./-]*/)?(${words})(?![\\w./:=-])`);

export const WORKER_PROGRAMS: readonly WorkerProgram[] = [
  {
    // https://github.com/sidekiq/sidekiq/wiki/Signals
    name: "Sidekiq",
    start: program("sidekiq|sidekiqswarm"),
    timeout: {
      given: /sidekiq\b[^;&|\n]* (?:-t ?|--timeout[ =])["']?([^\s"']+)/,
      configured: { files: ["config/sidekiq.yml"], pattern: /^\s*:?timeout: *(\S+)/m },
      namedFile: /sidekiq\b[^;&|\n]* (?:-C ?|--config[ =])([\w.][\w./-]*)/,
      defaultSeconds: 25,
      option: "--timeout",
    },
  },
  {
    // https://github.com/rails/solid_queue#signals
    name: "Solid Queue",
    start: program("bin/jobs|solid_queue:start"),
    timeout: {
      configured: {
        files: [
          "config/environments/production.rb",
          "config/initializers/solid_queue.rb",
          "config/application.rb",
        ],
        pattern: /(?:solid_queue|SolidQueue)\.shutdown_timeout *= *(.+)/,
      },
      defaultSeconds: 5,
      advice: seconds =>
        `Add \`config.solid_queue.shutdown_timeout = ${seconds}.seconds\` to config/environments/production.rb`,
    },
  },
  {
    // By default it waits without a limit: https://github.com/bensheldon/good_job#command-line-options
    name: "GoodJob",
    start: program("good_job"),
    timeout: { given: /(?:--shutdown[-_]timeout[ =]|GOOD_JOB_SHUTDOWN_TIMEOUT=)([^\s"']+)/ },
  },
  // SIGTERM kills the job at once: https://github.com/resque/resque#signals
  {
    name: "Resque",
    start: program("resque:work|resque-pool"),
    signal: "SIGQUIT",
    ownSignal: /\bGRACEFUL_TERM=\S|--term-graceful/,
  },
  { name: "Delayed Job", start: program("jobs:work") },
  // https://docs.celeryq.dev/en/stable/userguide/workers.html#stopping-the-worker
  { name: "Celery", start: program("celery(?= (.* )?worker\\b)") },
  // https://python-rq.org/docs/workers/#taking-down-workers
  { name: "RQ", start: program("rq(?= worker)|rqworker(-pool)?") },
  {
    name: "Dramatiq",
    start: program("dramatiq(-gevent)?"),
    timeout: {
      given: /--worker-shutdown-timeout[ =]([^\s"']+)/,
      unitsPerSecond: 1000,
      defaultSeconds: 600,
      option: "--worker-shutdown-timeout",
    },
  },
  // SIGTERM interrupts the job: https://huey.readthedocs.io/en/latest/consumer.html#consumer-shutdown
  {
    name: "Huey",
    start: program("huey_consumer(\\.py)?|run_huey"),
    signal: "SIGINT",
    ownSignal: /huey[^;&|\n]* (-g ?|--graceful-signal[ =])["']?(?!(SIG)?INT\b)\S/i,
    timeout: { given: /huey[^;&|\n]* (?:-t ?|--shutdown-timeout[ =])["']?([^\s"']+)/ },
  },
  {
    // It finishes its job, which `--timeout` limits: https://laravel.com/docs/queues#worker-timeouts
    name: "Laravel",
    start: program("artisan(?= (queue:work|horizon)(?![\\w:]))"),
    // https://github.com/laravel/framework/blob/12.x/src/Illuminate/Queue/Worker.php, `supportsAsyncSignals`
    phpExtension: "pcntl",
    timeout: { given: /artisan\b[^;&|\n]* --timeout[ =]([^\s"']+)/ },
  },
];

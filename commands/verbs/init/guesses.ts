/** What `init` guesses from names and texts. It shows each guess to the user, and no deployment depends on this table. */

/** Matches any of the words as a part of a name, such as `dev` in `compose.dev.yaml`. */
const word = (words: string) => new RegExp(`(?<![a-z])(${words})(?![a-z])`, "i");

export const anyOf = (...patterns: RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join("|"));

// Names of files, folders, profiles and build stages
export const DEVELOPMENT = word(
  "dev|develop|development|devcontainer|local|debug|tests?|testing|ci|e2e|watch",
);
export const PRODUCTION = word("prod|production|prd|deploy|release|live");
export const FINAL_STAGE = word("final|runner|runtime");
export const DEVELOPMENT_PROFILE = word("assets|tools|seed");
export const COMPOSE_FOLDER = /^(\.?docker|compose|deploy\w*|infra\w*|ops|prod(uction)?)$/i;
export const DEPENDENCY_FOLDER =
  /(^|\/)(node_modules|vendor|\.?venv|\.?bundle|\.next|\.nuxt|__pycache__|_build|deps|target|dist)\/?$/;
export const DATA_FOLDER = /^\.?(uploads?|media|mediafiles|storage|instance|data|attachments)$/;
export const DISPOSABLE_FOLDER = word("caches?|logs?|te?mp");
export const ASSET_FOLDER = /\/(public|dist|build|assets|static\w*)\/?$/;
/** The env files that libraries load in production. A later one outranks an earlier one. */
export const LOADED_FILES = [".env", ".env.prod", ".env.production", ".env.local", ".env.production.local"];

// Names of services and images
export const TOOL = word(
  "mail-?(dev|hog|pit|catcher|crab)|smtp4dev|inbucket|adminer|phpmyadmin|pgadmin|pgweb|mongo-express|redis-?(commander|insight)|selenium|cypress|storybook|localstack|ngrok|stripe-cli|watchtower",
);
export const DASHBOARD = word(
  "flower|grafana|prometheus|jaeger(tracing)?|zipkin|kibana|minio|portainer|dozzle|swagger|docs|admin|kafka-ui",
);
export const DATA_STORE = word(
  "postgres(ql)?|postgis|pgvector|timescaledb|mysql|mariadb|mssql|mongo(db)?|redis\\w*|valkey|memcached|rabbitmq|nats|kafka|zookeeper|(elastic|open|meili)search",
);
export const DATABASE = /^(postgres|postgis|pgvector|mysql|mariadb|mongo)$/;
export const CACHE = /cache/i;
export const NOT_ONLY_CACHE = /queue|broker|session|celery|sidekiq|bull|job|result/i;
export const QUEUE_WORKER = word(
  "workers?|queue|jobs|celery\\w*|sidekiq|resque|rq\\w*|huey|dramatiq|bull\\w*|horizon",
);
/** Programs that come with a queue, but run no jobs. */
export const BESIDE_WORKER = word("beat|flower|dashboard|board|monitor|exporter|ui|web");
export const ONE_OFF = word(
  [
    "migrat\\w*|init\\w*|setup|seed\\w*|bootstrap|install\\w*|prepare|create\\w*|upgrade|once|flyway|liquibase|alembic",
    "collectstatic|loaddata|fixtures?|import|build|precompile|backup|dump|restore|db[: ](push|schema|reset|drop)",
    "(rails|rake) \\w+:\\w+|certbot|chown|chmod|mkdir|cp|echo|curl|mc",
  ].join("|"),
);
/** These words outrank those of `ONE_OFF`. */
export const LONG_RUNNING = word(
  "[gu]+nicorn|uvicorn|uwsgi|daphne|puma|serve|server|runserver|start|daemon|work|worker|consumer|scheduler|beat|crond?|(index|main|app)\\.[cm]?js",
);
export const FRONT = word("front|frontend|client|ui|web|www|site");
/** Debuggers and live reloading. */
export const DEBUG_PORTS = [2345, 5005, 5678, 9003, 9229, 9230, 24678, 35729];

// Commands and source files
export const DEVELOPMENT_SERVER = anyOf(
  /\b(runserver\w*|manage\.py run)\b/,
  /\bflask (--\S+ (\S+ )?)*run\b/,
  /\b(debugpy|watchfiles|watchmedo)\b/,
  /\bdebug ?= ?True/,
  /\b(fastapi|next|nuxt|nuxi|astro|remix) dev\b/,
  /\b(nodemon|ts-node-dev|webpack-dev-server|react-scripts start)\b/,
  /\b(ng|webpack|artisan|vue-cli-service) serve\b/,
  /\bvite(?![\w./-]| build)/,
  /\b(npm|yarn|pnpm|bun)( run)? (\w+:)?(dev|debug|watch)\b/,
  /\b(bin\/dev|php -S)\b/,
  /\b(tsx|dotnet|cargo) watch\b/,
  /\b(bootRun|spring-boot:run)\b/,
  /--(reload|watch|inspect|debug)\b/,
  /^air\b/,
);
/** Keeps a container alive for `docker compose exec`. */
export const IDLE_COMMAND = /^((\/bin\/)?(ba)?sh|[^&;]*\b(tail -[fF] \/dev\/null|sleep infinity))$/;
export const DELETES_DATA =
  /\b(manage\.py flush|migrate:(fresh|refresh)|db:(reset|drop)|schema:drop|migrate reset|ecto\.reset|drop_all|force-reset)\b/;
/** A service with only this entrypoint exists for `docker compose run`. */
export const BARE_COMMAND = /^(composer|npm|npx|yarn|php \S*artisan)( --\S+)*$/;
export const SETTINGS_FILE = /(^|\/)(settings|settings\/base|config)\.py$/;

// Environment variables
export const ON = /^(1|true|yes|on)$/i;
/** The debug switches whose meaning is known, with the value that turns them off if that is a fixed one. */
export const DEBUG_SWITCHES = new Map([
  ["DEBUG", undefined],
  ["APP_DEBUG", undefined],
  ["DJANGO_DEBUG", undefined],
  ["FLASK_DEBUG", undefined],
  ["WORDPRESS_DEBUG", "0"],
]);
/** The frameworks' own variables for their mode: a name, its value in development, and its value in production. */
export const MODES: readonly (readonly [RegExp, RegExp, string])[] = [
  [/^(NODE|FLASK)_ENV$/, /^(dev|development|local)$/, "production"],
  [/^(ASPNETCORE|DOTNET)_ENVIRONMENT$/, /^Development$/, "Production"],
  [/^GIN_MODE$/, /^debug$/, "release"],
  [/^XDEBUG_MODE$/, /debug|develop/, "off"],
];
/** Laravel's env file has addresses for every driver. An `address` is unused if a `selector` is set, and no variable has the `driver` as its value. */
export const DRIVER_ADDRESSES = [
  { address: /^MEMCACHED_HOST$/, selector: /^CACHE_(DRIVER|STORE)$/, driver: /^(memcached|failover)$/i },
  {
    address: /^MAIL_(HOST|PORT)$/,
    selector: /^MAIL_(DRIVER|MAILER)$/,
    driver: /^(smtp|failover|roundrobin)$/i,
  },
];
export const OTHER_SWITCH = /(?<!(DISABLE|NO)_)DEBUG|_RELOAD$|^DISABLE_AUTH$/;
export const SETTINGS_VARIABLE = /SETTINGS(_MODULE)?$|^FLASK_CONFIG$/;
export const NO_PASSWORD = /_AUTH_METHOD=trust$|ALLOW_EMPTY_(ROOT_)?PASSWORD=(yes|true|1)$/;
/** Further secrets that a stack usually shares with nobody else. */
export const INTERNAL_SECRET =
  /(JWT_SECRET|^(DB|DATABASE|POSTGRES|MYSQL|MARIADB|MONGO|REDIS)\w*_PASS(WORD)?)$/;
/** The words in the names of secrets that the application itself checks. They outrank those of `OUTSIDE_SECRET`. */
export const OWN_SECRET = word(
  "salt|pepper|encryption|session|cookie|csrf|admin|superuser|internal|^(api_(key|token|secret)|(access|auth)_token)$|(access|refresh)_token_secret",
);
/** The words in the names of secrets that a mail server, a payment provider or another outside service issues. */
export const OUTSIDE_SECRET = word(
  [
    "api_?(key|token|secret)|access_(key|token)|(client|consumer)_(secret|key)|(bot|auth)_token|licen[cs]e",
    "smtp|imap|e?mail(er)?|oauth2?|oidc|saml|ldap|sso|s3|spaces|r2|(re|h)?captcha|turnstile",
    "rails_master|private_key|vapid",
  ].join("|"),
);
export const VENDOR = word(
  [
    "aws|azure|gcp|google|gmail|github|gitlab|apple|microsoft|facebook|twitter|linkedin|discord|slack|telegram",
    "stripe|paypal|paddle|braintree|razorpay|paystack|mollie|adyen|klarna|plaid|shopify",
    "sendgrid|mailgun|mailchimp|mailjet|postmark|resend|brevo|twilio|pusher|fcm|apns",
    "openai|anthropic|gemini|groq|mistral|hf|huggingface|replicate|pinecone",
    "sentry|datadog|new_?relic|posthog|algolia|cloudinary|cloudflare|mapbox|maxmind",
    "auth0|okta|clerk|firebase|supabase|dropbox|hubspot|notion|airtable|zoom|spotify",
  ].join("|"),
);
/** The variables that list the host names to which an application answers. */
export const HOST_LIST =
  /^(?!.*(WEBHOOK|PROXY|IMAGE|OUTBOUND|FETCH|REDIRECT)).*((ALLOWED|TRUSTED|PERMITTED|APP|APPLICATION|RAILS)_?(HOSTS|HOST_?NAMES)|(TRUSTED|STATEFUL)_DOMAINS)$/i;
export const OWN_ADDRESS =
  /ORIGINS?$|(^|_)(APP|SITE|PUBLIC|ROOT|EXTERNAL|FRONTEND|AUTH)_(BASE_)?UR[LI]$|^BASE_URL$/i;
export const LOOPBACK = /^(localhost|127\.0\.0\.1|0\.0\.0\.0)$/;
export const LISTENING_ADDRESS = word("listen|bind|urls|internal|health\\w*|upstream|proxy|addr|endpoint");
export const LOCAL_ADDRESS = /\b(localhost|127\.0\.0\.1|host\.docker\.internal)\b|\w\.(test|local)(?![\w.-])/;

/** Service keys that Swarm lacks, and without which an application usually runs. */
export const DISPENSABLE_KEY =
  /^(pid|ipc|userns_mode|cpu_\w+|cpuset|mem_swappiness|memswap_limit|oom_kill_disable|domainname)$/;

# Configuration for golangci-lint v2. The Makefile pins the version.
version: "2"

linters:
  default: none
  enable:
    - asasalint
    - bidichk
    - bodyclose
    - copyloopvar
    - depguard
    - durationcheck
    - errcheck
    - errname
    - errorlint
    - exhaustruct_v5
    - fatcontext
    - forbidigo
    - funlen
    - gocheckcompilerdirectives
    - gochecknoinits
    - gocritic
    - gosec
    - govet
    - ineffassign
    - intrange
    - loggercheck
    - makezero
    - mirror
    - misspell
    - nakedret
    - noctx
    - nolintlint
    - paralleltest
    - perfsprint
    - predeclared
    - reassign
    - revive
    - rowserrcheck
    - sqlclosecheck
    - staticcheck
    - testpackage
    - thelper
    - tparallel
    - unconvert
    - unparam
    - unused
    - usestdlibvars
    - usetesting
    - wastedassign
    - zerologlint

  settings:
    # A service's literal names every dependency, so that none is nil by omission.
    exhaustruct_v5:
      explicit-mode: true
      enforce-patterns:
        - '.*/wedsync/actors/.*\.(Common|Services?)$'
        - '.*/wedsync/actors/(pipeline|planning|queue|routing).*\.(Accounts|Admission|BacklogMeter|Composer|Config|Daily|Gate|Router|Sender|Syncer|Upkeep|Writer)$'
        - '.*/wedsync/edge/(service/.*|importer|outbox/mirror)\.Config$'
      ignore-patterns: # their constructors take the dependencies
        - '.*/(circuits|health)\.Service$'

    # The rules enforce the layers in ARCHITECTURE.md. Tests are exempt.
    depguard:
      rules:
        everywhere:
          list-mode: lax
          deny:
            - { pkg: log$, desc: "use the injected zerolog.Logger" }
            - { pkg: io/ioutil, desc: "use io and os" }
            - { pkg: math/rand$, desc: "use math/rand/v2" }
            - { pkg: github.com/pkg/errors, desc: "use errors and fmt.Errorf with %w" }
            - { pkg: github.com/asynkron/protoactor-go/cluster, desc: "not used: it keeps two copies of an actor alive after a false death" }
        one-logger:
          files: ["!${config-path}/actors/tree/runtime.go", "!${config-path}/actors/metrics/observer/*_test.go"] # protoactor asks for a slog.Logger
          list-mode: lax
          deny:
            - { pkg: log/slog, desc: "use the injected zerolog.Logger" }
        no-tests-in-programs:
          files: ["!$test", "!${config-path}/**test/**", "!**/*_suite.go"]
          list-mode: lax
          deny:
            - { pkg: testing$, desc: "belongs in _test.go files" }

        # The top-level folders.
        edge:
          files: ["${config-path}/edge/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cmd, desc: &down "imports point down; see the layers in ARCHITECTURE.md" }
            - { pkg: github.com/wedsync/wedsync/loadtest, desc: *down }
        actors:
          files: ["${config-path}/actors/**", "!${config-path}/actors/**/*test/*.go", "!${config-path}/actors/tree/simulation/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cmd, desc: *down }
            - { pkg: github.com/wedsync/wedsync/loadtest, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge, desc: "actors reach clients only through the log" }
        analytics:
          files: ["${config-path}/analytics/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/analytics
            - github.com/wedsync/wedsync/actors/event
            - github.com/wedsync/wedsync/cluster/backoff
            - github.com/wedsync/wedsync/cluster/clock
            - github.com/wedsync/wedsync/cluster/job
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "analytics takes its records through an interface" }
        cluster:
          files: ["${config-path}/cluster/**", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/cluster, github.com/wedsync/wedsync/actors/event$]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "cluster knows only the events of the domain" }
        loadtest:
          files: ["${config-path}/loadtest/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/loadtest
            - github.com/wedsync/wedsync/actors/event
            - github.com/wedsync/wedsync/actors/adapter
            - github.com/wedsync/wedsync/actors/wedding # load/people runs its rules in virtual time
            - github.com/wedsync/wedsync/analytics # the demo reads its numbers back
            - github.com/wedsync/wedsync/edge/input$ # load profiles are read like settings
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "loadtest tests the product from outside" }
        bystander:
          files: ["${config-path}/loadtest/bystander/*.go"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/actors/event, github.com/wedsync/wedsync/loadtest]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "the bystander test starts the built program, which may be another release" }
        commands:
          files: ["${config-path}/cmd/wedsync/internal/*/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cmd/wedsync/internal/operate, desc: &commands "groups of commands share only package cli" }
            - { pkg: github.com/wedsync/wedsync/cmd/wedsync/internal/planning, desc: *commands }
            - { pkg: github.com/wedsync/wedsync/cmd/wedsync/internal/simulate, desc: *commands }
        configuration:
          files: ["${config-path}/{actors,analytics,cluster,edge}/**", "!${config-path}/actors/tree/simulation/simulate/*.go", "!${config-path}/actors/adapter/internal/adaptertest/*.go", "!$test"]
          deny:
            - { pkg: github.com/alecthomas/kong, desc: &flags "only cmd reads flags, environment and files" }
            - { pkg: flag$, desc: *flags }

        # The NATS server and ClickHouse's driver slow down the build of every program and test that depends on them.
        nats-server:
          files: ["${config-path}/{actors,analytics,cluster,edge}/**", "!${config-path}/cluster/journal/*.go", "!${config-path}/cluster/journal/{backup,integrity}/*.go", "!${config-path}/cluster/journal/internal/{backend,cores,damage,lastseq,natsserver}/*.go", "!$test"]
          deny:
            - { pkg: github.com/nats-io/nats-server/v2/server$, desc: &server "links the NATS server; use logparts and the log's parts" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/integrity, desc: *server }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/cores, desc: *server }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/damage, desc: *server }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/lastseq, desc: *server }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/natsserver, desc: *server }
        whole-journal:
          files: ["${config-path}/actors/*/**", "${config-path}/{cluster,edge}/**", "!${config-path}/cluster/journal/*.go", "!${config-path}/actors/keeper/keepertest/*.go", "!${config-path}/edge/{admin,api,portal,service/nodes}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal$, desc: *server }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/backup, desc: *server }
        clickhouse-driver:
          files: ["${config-path}/{actors,edge}/**", "${config-path}/analytics/{alerts,live,model}/*.go", "!${config-path}/edge/{admin,api,export,portal}/**", "!${config-path}/edge/service/{deliveries,reports}/*.go", "!$test"]
          deny:
            - { pkg: github.com/ClickHouse, desc: &driver "links ClickHouse's driver; use analytics/model" }
            - { pkg: github.com/wedsync/wedsync/analytics$, desc: *driver }

        # The folders in actors, highest first. Each rule keeps one of them from all that are lower.
        actors-tree:
          files: ["${config-path}/actors/{monitoring,migration,pipeline,planning,queue,keeper,deps,routing,metrics,registry,adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/tree, desc: *down }
        actors-monitoring:
          files: ["${config-path}/actors/{migration,pipeline,planning,queue,keeper,deps,routing,metrics,registry,adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/monitoring, desc: *down }
        actors-migration:
          files: ["${config-path}/actors/{pipeline,planning,queue,keeper,deps,routing,metrics,registry,adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/migration, desc: *down }
        actors-pipeline:
          files: ["${config-path}/actors/{planning,queue,keeper,deps,routing,metrics,registry,adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/pipeline, desc: *down }
        actors-planning:
          files: ["${config-path}/actors/{queue,keeper,deps,routing,metrics,registry,adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/planning, desc: *down }
        actors-queue:
          files: ["${config-path}/actors/{keeper,deps,routing,metrics,registry,adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/queue, desc: *down }
        actors-keeper:
          files: ["${config-path}/actors/{deps,routing,metrics,registry,adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/keeper, desc: *down }
        actors-deps:
          files: ["${config-path}/actors/{routing,metrics,registry,adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/deps, desc: *down }
        actors-routing:
          files: ["${config-path}/actors/{metrics,registry,adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/routing, desc: *down }
        actors-metrics:
          files: ["${config-path}/actors/{registry,adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/metrics, desc: *down }
        actors-registry:
          files: ["${config-path}/actors/{adapter,wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/registry, desc: *down }
        actors-adapter:
          files: ["${config-path}/actors/{wording,delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/adapter, desc: *down }
        actors-wording:
          files: ["${config-path}/actors/{delivery,wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wording, desc: *down }
        actors-delivery:
          files: ["${config-path}/actors/{wedding,event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/delivery, desc: *down }
        actors-wedding:
          files: ["${config-path}/actors/{event,spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wedding, desc: *down }
        actors-event:
          files: ["${config-path}/actors/{spelling,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/event, desc: *down }
        actors-spelling:
          files: ["${config-path}/actors/internal/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/spelling, desc: *down }
        actors-root:
          files: ["${config-path}/actors/*/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors$, desc: "the services get their dependencies from it" }
        protoactor:
          files: ["${config-path}/actors/*/**", "!${config-path}/actors/{tree,metrics}/**", "!$test"]
          deny:
            - { pkg: github.com/asynkron/protoactor-go, desc: "the actors are in actors/tree" }

        # The parts of a wedding, highest first.
        wedding-readiness:
          files: ["${config-path}/actors/wedding/{messaging,answers,reach,recordsync,tracking,brief,runsheet,team,facts,fact,loop,outreach,record,timeofday}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wedding/readiness$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/actors/wedding/editing$, desc: *down }
        wedding-messaging:
          files: ["${config-path}/actors/wedding/{answers,reach,recordsync,tracking,brief,runsheet,team,facts,fact,loop,outreach,record,timeofday}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wedding/messaging$, desc: *down }
        wedding-answers:
          files: ["${config-path}/actors/wedding/{reach,recordsync,tracking,brief,runsheet,team,facts,fact,loop,outreach,record,timeofday}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wedding/answers$, desc: *down }
        wedding-reach:
          files: ["${config-path}/actors/wedding/{tracking,brief,runsheet,team,facts,fact,loop,outreach,record,timeofday}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wedding/reach$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/actors/wedding/recordsync$, desc: *down }
        wedding-tracking:
          files: ["${config-path}/actors/wedding/{brief,runsheet,team,facts,fact,loop,outreach,record,timeofday}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wedding/tracking$, desc: *down }
        wedding-brief:
          files: ["${config-path}/actors/wedding/{runsheet,team,facts,fact,loop,outreach,record,timeofday}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wedding/brief$, desc: *down }
        wedding-runsheet:
          files: ["${config-path}/actors/wedding/{team,facts,fact,loop,outreach,record,timeofday}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wedding/runsheet$, desc: *down }
        wedding-team:
          files: ["${config-path}/actors/wedding/{facts,fact,loop,outreach,record,timeofday}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wedding/team$, desc: *down }
        wedding-facts:
          files: ["${config-path}/actors/wedding/{fact,loop,outreach,record,timeofday}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/wedding/facts$, desc: *down }

        # The rules are plain values, without goroutines or I/O.
        wedding:
          files: ["${config-path}/actors/wedding/**", "!${config-path}/actors/wedding/**test/*.go", "!$test"]
          list-mode: strict
          allow: [bytes, cmp, context, crypto/hmac, crypto/sha256, embed, encoding, errors, fmt, go.yaml.in/yaml/v3, golang.org/x/text, hash, iter, maps, math$, regexp, slices, strconv, strings, sync$, time, unicode, github.com/wedsync/wedsync/actors, github.com/wedsync/wedsync/cluster/backoff]
        core:
          files: ["${config-path}/actors/delivery/{core,hold}/*.go", "${config-path}/cluster/progress/*.go", "!$test"]
          list-mode: strict
          allow: [cmp, encoding/json, errors, fmt, hash/crc32, iter, maps, slices, time, github.com/wedsync/wedsync/actors, github.com/wedsync/wedsync/cluster/backoff]

        # The folders in edge, highest first.
        edge-admin:
          files: ["${config-path}/edge/{api,importer,outbox,service,webhook,ws,op,access,export,ingest,eventtypes,problem,input,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/admin, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/portal, desc: *down }
        edge-api:
          files: ["${config-path}/edge/{importer,outbox,service,webhook,ws,op,access,export,ingest,eventtypes,problem,input,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/api, desc: *down }
        edge-importer:
          files: ["${config-path}/edge/{service,webhook,ws,op,access,export,ingest,eventtypes,problem,input,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/importer, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/outbox, desc: *down }
        edge-service:
          files: ["${config-path}/edge/{webhook,ws,op,access,export,ingest,eventtypes,problem,input,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/service, desc: *down }
        edge-webhook:
          files: ["${config-path}/edge/{op,access,export,ingest,eventtypes,problem,input,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/webhook, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/ws, desc: *down }
        edge-op:
          files: ["${config-path}/edge/{access,export,ingest,eventtypes,problem,input,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/op, desc: *down }
        edge-access:
          files: ["${config-path}/edge/{eventtypes,problem,input,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/access, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/export, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/ingest, desc: *down }
        edge-eventtypes:
          files: ["${config-path}/edge/{input,internal}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/eventtypes, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/problem, desc: *down }

        # The services, highest first.
        service-suppliers:
          files: ["${config-path}/edge/service/{guests,participants,privacy,keys,integrations,runsheets,directory,mappings,reports,weddings,channels,deliveries,nodes,settings,visible}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/service/suppliers, desc: *down }
        service-guests:
          files: ["${config-path}/edge/service/{keys,integrations,runsheets,directory,mappings,reports,weddings,channels,deliveries,nodes,settings,visible}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/service/guests, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/service/participants, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/service/privacy, desc: *down }
        service-keys:
          files: ["${config-path}/edge/service/{integrations,runsheets,directory,mappings,reports,weddings,channels,deliveries,nodes,settings,visible}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/service/keys, desc: *down }
        service-integrations:
          files: ["${config-path}/edge/service/{directory,mappings,reports,weddings,channels,deliveries,nodes,settings,visible}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/service/integrations, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/service/runsheets, desc: *down }
        service-directory:
          files: ["${config-path}/edge/service/{channels,deliveries,nodes,settings,visible}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/service/directory, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/service/mappings, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/service/reports, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/service/weddings, desc: *down }
        service-channels:
          files: ["${config-path}/edge/service/visible/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/service/channels, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/service/deliveries, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/service/nodes, desc: *down }
            - { pkg: github.com/wedsync/wedsync/edge/service/settings, desc: *down }
        admin-pages:
          files: ["${config-path}/edge/admin/internal/*/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/edge/admin/internal/site]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/admin, desc: "the planner's and the operator's pages share only package site" }
        client:
          files: ["${config-path}/edge/client/*.go", "!$test"]
          list-mode: strict
          allow: [$gostd]
        table:
          files: ["${config-path}/edge/input/table/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/edge/input$]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "table knows no domain" }
        vendors:
          files: ["${config-path}/actors/adapter/*/**", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/actors/adapter/contract, github.com/wedsync/wedsync/actors/adapter/grant, github.com/wedsync/wedsync/actors/adapter/internal, github.com/wedsync/wedsync/actors/adapter/protocol]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/adapter, desc: "vendor families do not import each other" }
            - { pkg: github.com/rs/zerolog, desc: "adapters are stateless and log nothing" }

        # The folders in cluster, highest first.
        cluster-fitness:
          files: ["${config-path}/cluster/{journal,lease,peers,clock,job,stream,backoff,internal,progress,upgrade}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/fitness, desc: *down }
        cluster-journal:
          files: ["${config-path}/cluster/{lease,peers,clock,job,stream,backoff,internal,progress,upgrade}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal, desc: *down }
        cluster-lease:
          files: ["${config-path}/cluster/{clock,job,stream,backoff,internal,progress,upgrade}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/lease, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/peers, desc: *down }
        cluster-clock:
          files: ["${config-path}/cluster/{backoff,internal,progress,upgrade}/**", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/clock, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/job, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/stream, desc: *down }

        # The log's parts, highest first, as cluster/journal/doc.go draws them. Only a higher layer may import a part.
        journal-backend:
          files: ["${config-path}/cluster/journal/*/**", "!${config-path}/cluster/journal/{,internal/}{logops,logparts,journaltest}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/logparts$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/backend$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/eventlog$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/shards$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/retention$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/eraser$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/backup$, desc: *down }
        journal-assets:
          files: ["${config-path}/cluster/journal/*/**", "!${config-path}/cluster/journal/{,internal/}{logops,logparts,journaltest,backend,eventlog,shards,retention,eraser,backup}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/assets$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/offsets$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/clientsync$, desc: *down }
        journal-buckets:
          files: ["${config-path}/cluster/journal/*/**", "!${config-path}/cluster/journal/{,internal/}{logops,logparts,journaltest,backend,eventlog,shards,retention,eraser,backup,assets,offsets,clientsync}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/buckets$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/workqueue$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/recordlog$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/weddinglog$, desc: *down }
        journal-space:
          files: ["${config-path}/cluster/journal/*/**", "!${config-path}/cluster/journal/{,internal/}{logops,logparts,journaltest,backend,eventlog,shards,retention,eraser,backup,assets,offsets,clientsync,buckets,workqueue,recordlog,weddinglog}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/space$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/bus$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/integrity$, desc: *down }
        journal-natsconn:
          files: ["${config-path}/cluster/journal/*/**", "!${config-path}/cluster/journal/{,internal/}{logops,logparts,journaltest,backend,eventlog,shards,retention,eraser,backup,assets,offsets,clientsync,buckets,workqueue,recordlog,weddinglog,space,bus,integrity}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/natsconn$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/durability$, desc: *down }
        journal-cores:
          files: ["${config-path}/cluster/journal/*/**", "!${config-path}/cluster/journal/{,internal/}{logops,logparts,journaltest,backend,eventlog,shards,retention,eraser,backup,assets,offsets,clientsync,buckets,workqueue,recordlog,weddinglog,space,bus,integrity,natsconn,durability}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/cores$, desc: *down }
        journal-nodehealth:
          files: ["${config-path}/cluster/journal/*/**", "!${config-path}/cluster/journal/{,internal/}{logops,logparts,journaltest,backend,eventlog,shards,retention,eraser,backup,assets,offsets,clientsync,buckets,workqueue,recordlog,weddinglog,space,bus,integrity,natsconn,durability,cores}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/nodehealth$, desc: *down }
        journal-layout:
          files: ["${config-path}/cluster/journal/*/**", "!${config-path}/cluster/journal/{,internal/}{logops,logparts,journaltest,backend,eventlog,shards,retention,eraser,backup,assets,offsets,clientsync,buckets,workqueue,recordlog,weddinglog,space,bus,integrity,natsconn,durability,cores,nodehealth}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/layout$, desc: *down }
        journal-debounce:
          files: ["${config-path}/cluster/journal/*/**", "!${config-path}/cluster/journal/{,internal/}{logops,logparts,journaltest,backend,eventlog,shards,retention,eraser,backup,assets,offsets,clientsync,buckets,workqueue,recordlog,weddinglog,space,bus,integrity,natsconn,durability,cores,nodehealth,layout}/*.go", "!$test"]
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/debounce$, desc: *down }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/unread$, desc: *down }

    errcheck:
      check-type-assertions: true
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (*text/tabwriter.Writer).Flush
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^(fmt\.Print(|f|ln)|print|println)$
          msg: write to an io.Writer that was given, or log
        - pattern: ^time\.Sleep$
          msg: wait on a channel, a timer or a condition with a deadline
        - pattern: ^os\.(Getenv|LookupEnv|Environ)$
          msg: only cmd reads the environment
        - pattern: ^testing\.\w+\.Skip(f|Now)?$
          msg: a skipped test looks green; use testkit.Need for a dependency, or testkit.Integration
        - pattern: ^os\.Exit$
          msg: only main ends the process
    funlen:
      lines: 100
      statements: 70
      ignore-comments: true
    gocritic:
      enabled-tags: [diagnostic, performance]
      disabled-checks: [hugeParam, rangeValCopy, commentedOutCode, sloppyReassign]
    gosec:
      excludes:
        - G104 # errcheck covers this
        - G404 # math/rand is for jitter; secrets come from crypto/rand
        - G115 # too many false positives for bounded conversions
    govet:
      enable-all: true
      disable: [fieldalignment, shadow]
    misspell:
      ignore-rules: [mariage, decembre, activite, responsable, reponse, descripcion] # French and Spanish
    nolintlint:
      require-explanation: true
      require-specific: true
    paralleltest:
      ignore-missing-subtests: true
    perfsprint:
      strconcat: false
      errorf: false
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: error-naming
        - name: error-return
        - name: exported
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: time-naming
        - name: unreachable-code
        - name: var-declaration
        - name: waitgroup-by-value
    staticcheck:
      checks: [all, -ST1003, -ST1000]
    thelper:
      test: &helper { first: true, begin: true, name: false }
      benchmark: *helper
      tb: *helper
      fuzz: *helper
    testpackage:
      allow-packages: [main, cli, operate, planning, cores, lastseq, live, natsserver, observer, standalone] # internal packages with unit tests of unexported parts

  exclusions:
    generated: strict
    rules:
      - path: _test\.go
        linters: [bodyclose, errcheck, exhaustruct_v5, funlen, gosec, noctx, unparam, perfsprint]
      - path: _test\.go
        linters: [forbidigo]
        text: (os\.(Getenv|LookupEnv|Environ|Exit)|fmt\.Print)
      # analytics/embedded re-executes the process as its child.
      - path: ^(cmd|loadtest|analytics/embedded|actors/tree/simulation/simulate)/
        linters: [forbidigo]
        text: os\.(Getenv|LookupEnv|Environ|Exit)
      - path: ^analytics/embedded/
        linters: [gosec]
        text: G204
      # The command reads the files that its user names.
      - path: ^cmd/
        linters: [gosec]
        text: G304
      # A test's service has what that test uses.
      - path: ^actors/keeper/keepertest/
        linters: [exhaustruct_v5]
      # The helpers of tests use only their own files.
      - path: ^actors/adapter/internal/adaptertest/
        linters: [errcheck, gosec]
      # Stored weddings and the messages between nodes are in the S2 format.
      - linters: [staticcheck]
        text: s2\.Encode is deprecated
      # These methods implement Command.
      - path: ^actors/keeper/
        linters: [unparam]
        text: \.run - result
      # The aliases are documented in the packages contract and model.
      - path: ^(actors/adapter|analytics)/alias\.go
        linters: [revive]
        text: "^exported:"
      # Each vendor's file registers it, once, before main.
      - path: ^actors/adapter/
        linters: [gochecknoinits]
      # The load tools and the demo call only simulators that they started.
      - path: ^loadtest/
        linters: [gosec, bodyclose]

issues:
  max-same-issues: 0

formatters:
  enable:
    - gofumpt
    - gci
  settings:
    gci:
      sections: [standard, default, localmodule]
    gofumpt:
      extra-rules: false

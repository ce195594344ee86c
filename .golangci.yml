# Configuration for golangci-lint v2. The Makefile pins the version.
version: "2"

run:
  timeout: 30m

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
    # Imports go down only:
    #   address <- event <- tracing, expression <- adapter, delivery, analytics, cluster, cluster/journal <- registry <- routing, wedding <- actors <- edge <- cmd
    # Siblings do not import each other. Tests are exempt.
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
        address:
          files: ["${config-path}/actors/event/address/*.go", "!$test"]
          list-mode: strict
          allow: [golang.org/x/text/language, $gostd, github.com/nyaruka/phonenumbers, golang.org/x/net/idna]
        timeofday:
          files: ["${config-path}/actors/wedding/timeofday/*.go", "!$test"]
          list-mode: strict
          allow: [$gostd]
        wording:
          files: ["${config-path}/actors/wording/*.go", "!$test"]
          list-mode: strict
          allow: [$gostd, go.yaml.in/yaml/v3, github.com/wedsync/wedsync/actors/wedding/fact]
        fact:
          files: ["${config-path}/actors/wedding/fact/*.go", "!$test"]
          list-mode: strict
          allow: [$gostd, go.yaml.in/yaml/v3, github.com/wedsync/wedsync/actors/event]
        event:
          files: ["${config-path}/actors/event/*.go", "!$test"]
          list-mode: strict
          allow: [$gostd, github.com/wedsync/wedsync/actors/event/address, github.com/wedsync/wedsync/actors/internal/sift, github.com/wedsync/wedsync/actors/event/priority, github.com/go-json-experiment/json] # the future encoding/json/v2
        input:
          files: ["${config-path}/edge/input/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/actors/event/address, github.com/wedsync/wedsync/actors/event, github.com/wedsync/wedsync/actors/spelling]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "input imports address, event and spelling only" }
        table:
          files: ["${config-path}/edge/input/internal/table/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/edge/input$]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "table knows no domain" }
        imports:
          files: ["${config-path}/edge/input/clients/*.go", "${config-path}/edge/input/contacts/*.go", "${config-path}/edge/input/schedule/*.go", "${config-path}/edge/input/weddings/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/actors/event/address, github.com/wedsync/wedsync/actors/event, github.com/wedsync/wedsync/actors/wedding/fact, github.com/wedsync/wedsync/actors/wedding/timeofday, github.com/wedsync/wedsync/edge/input]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "the readers of tables import address, event, fact, timeofday and input only" }
        tracing:
          files: ["${config-path}/actors/event/tracing/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/actors/event]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "tracing imports event only" }
        expression:
          files: ["${config-path}/actors/event/expression/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/actors/event]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "expression imports event only" }
        adapter:
          files: ["${config-path}/actors/adapter/**", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/actors/adapter, github.com/wedsync/wedsync/actors/event/address, github.com/wedsync/wedsync/actors/event, github.com/wedsync/wedsync/actors/event/expression, github.com/wedsync/wedsync/actors/wedding/fact, github.com/wedsync/wedsync/actors/delivery/callhook, github.com/wedsync/wedsync/actors/adapter/grant, github.com/wedsync/wedsync/actors/event/origin, github.com/wedsync/wedsync/actors/wording, github.com/wedsync/wedsync/actors/wedding/record$, github.com/wedsync/wedsync/cluster/backoff]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "adapters import address, backoff, callhook, event, expression, fact, grant, origin, record and wording only" }
            - { pkg: github.com/rs/zerolog, desc: "adapters are stateless and log nothing" }
        vendors:
          files: ["${config-path}/actors/adapter/*/**", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/actors/adapter/contract, github.com/wedsync/wedsync/actors/adapter/internal]
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/adapter, desc: "vendor families do not import each other" }
        delivery:
          files: ["${config-path}/actors/delivery/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/actors/event, github.com/wedsync/wedsync/actors/delivery/callhook, github.com/wedsync/wedsync/actors/internal/collect, github.com/wedsync/wedsync/actors/event/priority, github.com/wedsync/wedsync/actors/delivery/turns, github.com/wedsync/wedsync/cluster/backoff]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "delivery imports event, priority, backoff, callhook, collect and turns only" }
        analytics:
          files: ["${config-path}/analytics/**/*.go", "${config-path}/analytics/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/event
            - github.com/wedsync/wedsync/actors/event/tracing
            - github.com/wedsync/wedsync/analytics
            - github.com/wedsync/wedsync/cluster/clock
            - github.com/wedsync/wedsync/cluster/job
            - github.com/wedsync/wedsync/cluster/backoff
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "analytics imports event, tracing, backoff, clock and job only; it takes records through an interface" }
        cluster:
          files: ["${config-path}/cluster/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/cluster/backoff]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "cluster knows no domain" }
        journal:
          files: ["${config-path}/cluster/journal/*.go", "${config-path}/cluster/journal/internal/**/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/event
            - github.com/wedsync/wedsync/cluster/job
            - github.com/wedsync/wedsync/cluster/lease
            - github.com/wedsync/wedsync/cluster/stream
            - github.com/wedsync/wedsync/cluster/progress
            - github.com/wedsync/wedsync/cluster/internal
            - github.com/wedsync/wedsync/cluster/journal/internal
            - github.com/wedsync/wedsync/cluster/backoff
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "journal imports only job, lease, stream, progress and event" }
        # The layers of the log's parts, highest first. Only a higher layer may import a part.
        journal-backend:
          files: ["${config-path}/cluster/journal/internal/**/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/backend$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/eventlog$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/shards$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/retention$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/erasure$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/backup$, desc: "see the layers in cluster/journal/doc.go" }
        journal-assets:
          files: ["${config-path}/cluster/journal/internal/**/*.go", "!${config-path}/cluster/journal/internal/{backend,eventlog,shards,retention,erasure,backup}/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/assets$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/offsets$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/clientsync$, desc: "see the layers in cluster/journal/doc.go" }
        journal-buckets:
          files: ["${config-path}/cluster/journal/internal/**/*.go", "!${config-path}/cluster/journal/internal/{backend,eventlog,shards,retention,erasure,backup,assets,offsets,clientsync}/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/buckets$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/workqueue$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/recordlog$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/weddinglog$, desc: "see the layers in cluster/journal/doc.go" }
        journal-space:
          files: ["${config-path}/cluster/journal/internal/**/*.go", "!${config-path}/cluster/journal/internal/{backend,eventlog,shards,retention,erasure,backup,assets,offsets,clientsync,buckets,workqueue,recordlog,weddinglog}/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/space$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/messaging$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/integrity$, desc: "see the layers in cluster/journal/doc.go" }
        journal-natsconn:
          files: ["${config-path}/cluster/journal/internal/**/*.go", "!${config-path}/cluster/journal/internal/{backend,eventlog,shards,retention,erasure,backup,assets,offsets,clientsync,buckets,workqueue,recordlog,weddinglog,space,messaging,integrity}/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/natsconn$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/durability$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/health$, desc: "see the layers in cluster/journal/doc.go" }
        journal-layout:
          files: ["${config-path}/cluster/journal/internal/**/*.go", "!${config-path}/cluster/journal/internal/{backend,eventlog,shards,retention,erasure,backup,assets,offsets,clientsync,buckets,workqueue,recordlog,weddinglog,space,messaging,integrity,natsconn,durability,health}/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/layout$, desc: "see the layers in cluster/journal/doc.go" }
        journal-logerr:
          files: ["${config-path}/cluster/journal/internal/**/*.go", "!${config-path}/cluster/journal/internal/{backend,eventlog,shards,retention,erasure,backup,assets,offsets,clientsync,buckets,workqueue,recordlog,weddinglog,space,messaging,integrity,natsconn,durability,health,layout}/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/logerr$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/debounce$, desc: "see the layers in cluster/journal/doc.go" }
            - { pkg: github.com/wedsync/wedsync/cluster/journal/internal/unread$, desc: "see the layers in cluster/journal/doc.go" }
        lease:
          files: ["${config-path}/cluster/lease/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/actors/event, github.com/wedsync/wedsync/cluster/stream, github.com/wedsync/wedsync/cluster/internal, github.com/wedsync/wedsync/cluster/backoff]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "lease must not import journal" }
        clock-and-job:
          files: ["${config-path}/cluster/clock/*.go", "${config-path}/cluster/job/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/cluster/internal/signal, github.com/wedsync/wedsync/cluster/backoff]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "every layer imports clock and job" }
        stream:
          files: ["${config-path}/cluster/stream/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/cluster/backoff, github.com/wedsync/wedsync/cluster/internal/retrybudget, github.com/wedsync/wedsync/cluster/internal/signal]
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "stream knows JetStream only" }
        routing:
          files: ["${config-path}/actors/routing/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/adapter
            - github.com/wedsync/wedsync/actors/event/address
            - github.com/wedsync/wedsync/actors/event
            - github.com/wedsync/wedsync/actors/internal/collect
            - github.com/wedsync/wedsync/actors/event/expression
            - github.com/wedsync/wedsync/actors/event/origin
            - github.com/wedsync/wedsync/actors/wedding/record$
            - github.com/wedsync/wedsync/actors/registry
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "routing decides; it knows neither log nor actors" }
            - { pkg: github.com/asynkron/protoactor-go, desc: "routing decides; it knows no actors" }
        wedding:
          files: ["${config-path}/actors/wedding/*.go", "${config-path}/actors/internal/rules/{facts,team,runsheet,brief,tracking,recordsync,reach,answers,messaging,editing,readiness}/*.go", "!$test"]
          list-mode: strict # plain values: no log, actors or I/O
          allow:
            - bytes
            - cmp
            - crypto/hmac
            - crypto/sha256
            - encoding
            - errors
            - fmt
            - hash
            - iter
            - maps
            - math$
            - slices
            - strconv
            - strings
            - sync$
            - time
            - unicode
            - golang.org/x/text
            - github.com/wedsync/wedsync/actors/adapter
            - github.com/wedsync/wedsync/actors/event/address
            - github.com/wedsync/wedsync/actors/event
            - github.com/wedsync/wedsync/actors/internal/collect
            - github.com/wedsync/wedsync/actors/internal/times
            - github.com/wedsync/wedsync/actors/internal/rules
            - github.com/wedsync/wedsync/actors/wedding/fact
            - github.com/wedsync/wedsync/actors/spelling
            - github.com/wedsync/wedsync/actors/wedding/timeofday
            - github.com/wedsync/wedsync/cluster/backoff
        # The parts of a wedding, lowest first.
        wedding-facts:
          files: ["${config-path}/actors/wedding/facts/*.go", "!$test"]
          list-mode: lax
          deny: &higher-parts
            - { pkg: github.com/wedsync/wedsync/actors/internal/rules, desc: "a part of a wedding imports only the parts below it" }
        wedding-team:
          files: ["${config-path}/actors/wedding/team/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/wedding/facts
          deny: *higher-parts
        wedding-runsheet:
          files: ["${config-path}/actors/wedding/runsheet/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/wedding/outreach
            - github.com/wedsync/wedsync/actors/wedding/facts
            - github.com/wedsync/wedsync/actors/wedding/team
          deny: *higher-parts
        wedding-brief:
          files: ["${config-path}/actors/wedding/brief/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/wedding/outreach
            - github.com/wedsync/wedsync/actors/wedding/facts
            - github.com/wedsync/wedsync/actors/wedding/team
            - github.com/wedsync/wedsync/actors/wedding/runsheet
          deny: *higher-parts
        wedding-tracking:
          files: ["${config-path}/actors/wedding/tracking/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/wedding/record$
            - github.com/wedsync/wedsync/actors/wedding/outreach
            - github.com/wedsync/wedsync/actors/wedding/facts
            - github.com/wedsync/wedsync/actors/wedding/team
            - github.com/wedsync/wedsync/actors/wedding/runsheet
            - github.com/wedsync/wedsync/actors/wedding/brief
          deny: *higher-parts
        wedding-recordsync:
          files: ["${config-path}/actors/wedding/recordsync/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/wedding/record$
            - github.com/wedsync/wedsync/actors/wedding/facts
            - github.com/wedsync/wedsync/actors/wedding/brief
            - github.com/wedsync/wedsync/actors/wedding/tracking
          deny: *higher-parts
        wedding-reach:
          files: ["${config-path}/actors/wedding/reach/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/wedding/facts
            - github.com/wedsync/wedsync/actors/wedding/team
            - github.com/wedsync/wedsync/actors/wedding/brief
            - github.com/wedsync/wedsync/actors/wedding/tracking
          deny: *higher-parts
        wedding-answers:
          files: ["${config-path}/actors/wedding/answers/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/wedding/facts
            - github.com/wedsync/wedsync/actors/wedding/team
            - github.com/wedsync/wedsync/actors/wedding/runsheet
            - github.com/wedsync/wedsync/actors/wedding/brief
            - github.com/wedsync/wedsync/actors/wedding/tracking
            - github.com/wedsync/wedsync/actors/wedding/reach
          deny: *higher-parts
        wedding-messaging:
          files: ["${config-path}/actors/wedding/messaging/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/wedding/record$
            - github.com/wedsync/wedsync/actors/wedding/outreach
            - github.com/wedsync/wedsync/actors/wedding/facts
            - github.com/wedsync/wedsync/actors/wedding/team
            - github.com/wedsync/wedsync/actors/wedding/runsheet
            - github.com/wedsync/wedsync/actors/wedding/brief
            - github.com/wedsync/wedsync/actors/wedding/tracking
            - github.com/wedsync/wedsync/actors/wedding/recordsync
            - github.com/wedsync/wedsync/actors/wedding/reach
            - github.com/wedsync/wedsync/actors/wedding/answers
          deny: *higher-parts
        wedding-editing:
          files: ["${config-path}/actors/wedding/editing/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/wedding/facts
            - github.com/wedsync/wedsync/actors/wedding/team
            - github.com/wedsync/wedsync/actors/wedding/runsheet
            - github.com/wedsync/wedsync/actors/wedding/brief
            - github.com/wedsync/wedsync/actors/wedding/tracking
            - github.com/wedsync/wedsync/actors/wedding/reach
            - github.com/wedsync/wedsync/actors/wedding/answers
            - github.com/wedsync/wedsync/actors/wedding/messaging
          deny: *higher-parts
        wedding-readiness:
          files: ["${config-path}/actors/wedding/readiness/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/wedding/facts
            - github.com/wedsync/wedsync/actors/wedding/team
            - github.com/wedsync/wedsync/actors/wedding/runsheet
            - github.com/wedsync/wedsync/actors/wedding/brief
            - github.com/wedsync/wedsync/actors/wedding/tracking
            - github.com/wedsync/wedsync/actors/wedding/record$
            - github.com/wedsync/wedsync/actors/wedding/answers
            - github.com/wedsync/wedsync/actors/wedding/messaging
          deny: *higher-parts
        outreach:
          files: ["${config-path}/actors/wedding/outreach/*.go", "!$test"]
          list-mode: strict # plain values: no locks, goroutines or I/O
          allow: [cmp, maps, slices, time, github.com/wedsync/wedsync/actors/internal/times]
        wedding-services:
          files: ["${config-path}/actors/internal/planning/**/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/asynkron/protoactor-go, desc: "the wedding's actor belongs in actors/tree/wedding" }
        # The packages around the stored weddings, lowest first.
        planning-lists:
          files: ["${config-path}/actors/internal/planning/{index,suppression}/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/internal/base
            - github.com/wedsync/wedsync/actors/internal/rules
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/internal, desc: "see the order in actors/planning/weddings/doc.go" }
        planning-keeper:
          files: ["${config-path}/actors/keeper/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/internal/base
            - github.com/wedsync/wedsync/actors/internal/rules
            - github.com/wedsync/wedsync/actors/keeper/index
            - github.com/wedsync/wedsync/actors/keeper/suppression
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/internal, desc: "see the order in actors/planning/weddings/doc.go" }
        planning-readers:
          files: ["${config-path}/actors/internal/planning/{replies,privacy,preflight}/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/internal/base
            - github.com/wedsync/wedsync/actors/internal/rules
            - github.com/wedsync/wedsync/actors/keeper/index
            - github.com/wedsync/wedsync/actors/keeper/suppression
            - github.com/wedsync/wedsync/actors/keeper
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/internal, desc: "see the order in actors/planning/weddings/doc.go" }
        planning-client:
          files: ["${config-path}/actors/planning/weddings/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/queue/admission
            - github.com/wedsync/wedsync/actors/internal/base
            - github.com/wedsync/wedsync/actors/internal/rules
            - github.com/wedsync/wedsync/actors/keeper/index
            - github.com/wedsync/wedsync/actors/keeper/suppression
            - github.com/wedsync/wedsync/actors/keeper
            - github.com/wedsync/wedsync/actors/keeper/privacy
            - github.com/wedsync/wedsync/actors/planning/preflight
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/internal, desc: "see the order in actors/planning/weddings/doc.go" }
        # The groups in actors/internal, lowest first.
        group-base:
          files: ["${config-path}/actors/internal/base/**/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/internal/base
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/internal, desc: "base imports no other group" }
        group-rules:
          files: ["${config-path}/actors/internal/rules/**/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/internal/base
            - github.com/wedsync/wedsync/actors/internal/rules
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/internal, desc: "rules import only base and other rules" }
        group-services:
          files: ["${config-path}/actors/internal/{planning,pipeline,monitoring}/**/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/actors/internal/runtime, desc: "the actors call the services, which do not know them" }
        registry:
          files: ["${config-path}/actors/registry/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/event
            - github.com/wedsync/wedsync/actors/internal/collect
            - github.com/wedsync/wedsync/actors/wording
            - github.com/wedsync/wedsync/actors/wedding/fact
            - github.com/wedsync/wedsync/actors/event/address
            - github.com/wedsync/wedsync/actors/event/expression
            - github.com/wedsync/wedsync/actors/delivery/callhook
            - github.com/wedsync/wedsync/actors/internal/shorthash
            - github.com/wedsync/wedsync/actors/wedding/facts # for owners and for folding names
            - github.com/wedsync/wedsync/actors/adapter/grant
            - github.com/wedsync/wedsync/actors/event/origin
            - github.com/wedsync/wedsync/actors/adapter
            - github.com/wedsync/wedsync/actors/delivery
            - github.com/wedsync/wedsync/cluster/clock
            - github.com/wedsync/wedsync/cluster/job
            - github.com/wedsync/wedsync/cluster/journal
            - github.com/wedsync/wedsync/cluster/upgrade
            - github.com/wedsync/wedsync/cluster/backoff
          deny:
            - { pkg: github.com/wedsync/wedsync, desc: "registry must not import actors" }
        core:
          files: ["${config-path}/actors/delivery/core/*.go", "${config-path}/actors/delivery/hold/*.go", "${config-path}/cluster/progress/*.go", "!$test"]
          list-mode: strict # plain values: no locks, goroutines or I/O
          allow: [cmp, encoding/json, errors, fmt, hash/crc32, iter, maps, slices, time, github.com/wedsync/wedsync/actors/delivery, github.com/wedsync/wedsync/actors/event, github.com/wedsync/wedsync/actors/event/priority, github.com/wedsync/wedsync/actors/internal/collect, github.com/wedsync/wedsync/actors/delivery/turns, github.com/wedsync/wedsync/actors/internal/times, github.com/wedsync/wedsync/actors/delivery/hold, github.com/wedsync/wedsync/cluster/backoff]
        actors-internal:
          files: ["${config-path}/actors/internal/**/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/actors$, desc: "services receive their dependencies from the actors" }
            - { pkg: github.com/wedsync/wedsync/edge, desc: "actors reach clients only through the log" }
            - { pkg: github.com/wedsync/wedsync/cmd, desc: "only cmd wires" }
        actors:
          files: ["${config-path}/actors/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/edge, desc: "actors reach clients only through the log" }
            - { pkg: github.com/wedsync/wedsync/cmd, desc: "only cmd wires" }
            - { pkg: github.com/wedsync/wedsync/loadtest, desc: "the product must not import loadtest" }
        edge:
          files: ["${config-path}/edge/**/*.go", "${config-path}/edge/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/cmd, desc: "only cmd wires" }
            - { pkg: github.com/wedsync/wedsync/loadtest, desc: "the product must not import loadtest" }
        commands:
          files: ["${config-path}/cmd/wedsync/internal/*/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/wedsync/wedsync/cmd/wedsync/internal/operate, desc: "groups of commands share only package cli" }
            - { pkg: github.com/wedsync/wedsync/cmd/wedsync/internal/planning, desc: "groups of commands share only package cli" }
            - { pkg: github.com/wedsync/wedsync/cmd/wedsync/internal/simulate, desc: "groups of commands share only package cli" }
        admin-pages:
          files: ["${config-path}/edge/admin/internal/*/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/edge/admin/internal/site]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/admin, desc: "the planner's and the operator's pages share only package site" }
        api-parts:
          files: ["${config-path}/edge/api/internal/*/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/wedsync/wedsync/edge/internal/resource, github.com/wedsync/wedsync/edge/internal/weddingid]
          deny:
            - { pkg: github.com/wedsync/wedsync/edge/api, desc: "the importer and the mirror reach the API only through their interfaces" }
        client:
          files: ["${config-path}/edge/client/*.go", "!$test"]
          list-mode: strict
          allow: [$gostd]
        loadtest:
          files: ["${config-path}/loadtest/**/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/wedsync/wedsync/actors/event
            - github.com/wedsync/wedsync/actors/adapter
            - github.com/wedsync/wedsync/loadtest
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
        configuration:
          files: ["${config-path}/actors/**/*.go", "${config-path}/analytics/**/*.go", "${config-path}/cluster/**/*.go", "${config-path}/edge/**/*.go", "!${config-path}/actors/tree/simulation/simulate/*.go", "!${config-path}/actors/adapter/internal/adaptertest/*.go", "!$test"]
          list-mode: lax
          deny:
            - { pkg: github.com/alecthomas/kong, desc: "only cmd reads flags, environment and files" }
            - { pkg: flag$, desc: "only cmd reads flags, environment and files" }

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
        linters: [bodyclose, errcheck, funlen, gosec, noctx, unparam, perfsprint]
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
      # The helpers of tests use only their own files.
      - path: ^actors/adapter/internal/adaptertest/
        linters: [errcheck, gosec]
      # These methods implement Command.
      - path: ^actors/keeper/
        linters: [unparam]
        text: \.run - result
      # The aliases are documented in package contract.
      - path: ^actors/adapter/alias\.go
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

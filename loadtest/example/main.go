// Command example runs the product in docs/example, with its own PostgreSQL, wedsync node and mail server, until it is
// interrupted. It prints each mail that a supplier gets. Start it with "make example".
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/pgtest"
)

func main() {
	binary := flag.String("binary", "bin/wedsync", "the wedsync program")
	flag.Parse()
	if err := run(*binary, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "example:", err)
		os.Exit(1)
	}
}

func run(binary string, out io.Writer) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	s := &stack{repository: ".", binary: binary, onMail: func(m mail) { fmt.Fprintf(out, "\nTo %s: %s\n  %s\n", m.to, m.subject, m.link) }}
	err := must.Catch(func() {
		fmt.Fprintln(out, "Starting PostgreSQL, wedsync and the product ...")
		s.start(ctx)
		fmt.Fprintf(out, instructions, s.productURL(), s.node.URL(), s.api.Key, s.db.DSN("postgres", pgtest.ServerPort))
		<-ctx.Done()
	})
	if ctx.Err() != nil {
		err = nil // it was interrupted, possibly while it was starting
	}
	return errors.Join(err, s.close())
}

const instructions = `
The product's rows are loaded, and nobody has been sent a message.

  its live page   %s
  wedsync         %s/admin, with the key %s
  its database    psql '%s'

Move the ceremony on the page, or change a row. The suppliers' mails appear here. Open a link to answer
for a supplier, and then run: SELECT * FROM answers;
Change the venue in wedsync, and then run: SELECT * FROM weddings;

Press Ctrl-C to stop. Nothing is kept.
`

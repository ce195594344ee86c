package alerts

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// While nothing can be stored, no event can be published, and no node be chosen that tells it. So each node looks for itself,
// and the first of those that see each other tells people directly. When the log works again, that node notes there
// that they know, and whoever leads tells the end.

// toldLoss is what a node knows of a loss that it has told people of.
type toldLoss struct {
	Since time.Time       `json:"since"`
	Told  map[string]bool `json:"told"` // whom
	kept  bool            // the node's Memory has it as it is
	over  time.Time       // the log has it since then; zero: it has not
}

func recallLoss(m Memory) (*toldLoss, error) {
	data, err := m.Read()
	if err != nil || data == nil {
		return nil, err
	}
	var t toldLoss
	if err := json.Unmarshal(data, &t); err != nil || t.Told == nil {
		return nil, fmt.Errorf("cannot decode %.100q: %w", data, err)
	}
	t.kept = true
	return &t, nil
}

// LookAtLog looks once whether anything can be stored. What fails is done by the next call. Run calls it.
func (w *Watch) LookAtLog(ctx context.Context) error {
	if w.told == nil && !w.cfg.First() {
		return nil
	}
	found, err := w.cfg.Find(ctx)
	if err != nil {
		return nil //nolint:nilerr // the log elects a leader, or has just begun not to answer
	}
	cfg := w.config()
	now := cfg.Now().UTC()
	at := slices.IndexFunc(found, func(i Incident) bool { return i.Kind == LogDown })
	switch {
	case at >= 0:
		return w.tellLoss(ctx, &found[at], now, cfg.TellAfter)
	case w.told == nil:
	case w.told.over.IsZero():
		return w.noteLoss(ctx, now)
	case now.Sub(w.told.over) >= cfg.ResolveAfter:
		w.told = nil
	}
	return nil
}

// tellLoss tells those who do not know yet.
func (w *Watch) tellLoss(ctx context.Context, i *Incident, now time.Time, after time.Duration) error {
	if w.told == nil {
		if now.Sub(i.Since) < after {
			return nil
		}
		w.told = &toldLoss{Since: i.Since, Told: map[string]bool{}}
	}
	t := w.told
	before := len(t.Told)
	err := w.cfg.Direct(ctx, startedNotice(i, t.Since, now, directly), t.Told)
	if len(t.Told) > before {
		w.cfg.Logger.Error().Str("incident", i.Text).Int("told", len(t.Told)).Msg("sent an alert directly because the log is unavailable")
	}
	if len(t.Told) > before || !t.over.IsZero() { // it is noted, and went on before it was over
		t.kept, t.over = false, time.Time{}
	}
	if t.kept || len(t.Told) == 0 {
		return err
	}
	data, failed := json.Marshal(t)
	if failed == nil {
		failed = w.cfg.Memory.Write(data)
	}
	if t.kept = failed == nil; !t.kept {
		return fmt.Errorf("cannot record the direct alert, so no recovery notice will be sent if this node stops: %w", failed)
	}
	return err
}

// directly is what is said with an alert that comes without the log.
const directly = "A node sent this alert directly because the log is not accepting events. You will be notified when it recovers."

// noteLoss writes into the log that people know of the loss, so that its end is told.
func (w *Watch) noteLoss(ctx context.Context, now time.Time) error {
	if len(w.told.Told) == 0 {
		w.told = nil
		return nil
	}
	w.writing.Lock()
	defer w.writing.Unlock()
	data, revision, err := w.cfg.Ledger.Load(ctx)
	if err != nil {
		return fmt.Errorf("load incident state: %w", err)
	}
	s, err := decodeWatched(data)
	if err != nil {
		return err
	}
	o, known := s.Open[string(LogDown)]
	if !known {
		o = lasts{Kind: LogDown, Was: wasLost, Since: w.told.Since, Told: true}
	}
	if w.told.Since.Before(o.Since) {
		o.Since = w.told.Since
	}
	o.CalmSince = now
	if s.Open == nil {
		s.Open = map[string]lasts{}
	}
	s.Open[string(LogDown)] = o
	if _, err := save(ctx, w.cfg.Ledger, &s, revision); err != nil {
		return err
	}
	w.told.over = now
	return w.cfg.Memory.Remove()
}

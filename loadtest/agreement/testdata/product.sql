-- A product with text keys that can change, soft deletes, a partitioned table, and a schedule of absolute times.
CREATE SCHEMA plan;

CREATE TABLE plan.occasions (
  code       text PRIMARY KEY,
  seed       int NOT NULL,
  "vowsAt"   timestamptz NOT NULL,
  tz         text NOT NULL,
  site       text NOT NULL,
  heads      int,
  phase      text NOT NULL DEFAULT 'planned',
  deleted_at timestamptz,
  hosts      text GENERATED ALWAYS AS ('Inès & ' || code) STORED, -- shows which wedding a mail is about
  live_code  text GENERATED ALWAYS AS (CASE WHEN deleted_at IS NULL THEN code END) STORED
);

CREATE TABLE plan.firms (
  handle text PRIMARY KEY,
  seed   int NOT NULL,
  slot   int NOT NULL, -- how the statements pick a firm
  serial int NOT NULL, -- never changes
  brand  text NOT NULL,
  inbox  text NOT NULL,
  UNIQUE (seed, slot)
);

-- A firm can have several orders for one occasion.
CREATE TABLE plan.orders (
  number   int NOT NULL,
  occasion text NOT NULL REFERENCES plan.occasions ON UPDATE CASCADE ON DELETE CASCADE,
  firm     text NOT NULL REFERENCES plan.firms ON UPDATE CASCADE ON DELETE CASCADE,
  trade    text NOT NULL,
  paid     boolean NOT NULL DEFAULT false,
  void     boolean NOT NULL DEFAULT false,
  hired    text GENERATED ALWAYS AS (CASE WHEN NOT void THEN firm END) STORED
) PARTITION BY LIST (paid);
CREATE TABLE plan.open_orders PARTITION OF plan.orders FOR VALUES IN (false);
CREATE TABLE plan.paid_orders PARTITION OF plan.orders FOR VALUES IN (true);
CREATE INDEX ON plan.orders (occasion);

CREATE TABLE plan.cues (
  occasion text REFERENCES plan.occasions ON UPDATE CASCADE ON DELETE CASCADE,
  position int,
  caption  text NOT NULL,
  due      timestamptz NOT NULL,
  length   int,
  firm     text REFERENCES plan.firms ON UPDATE CASCADE ON DELETE SET NULL,
  PRIMARY KEY (occasion, position) DEFERRABLE
);

CREATE ROLE wedsync LOGIN;
GRANT USAGE ON SCHEMA wedsync TO wedsync;
GRANT SELECT, UPDATE, DELETE ON wedsync.outbox TO wedsync;

CREATE ROLE product LOGIN;
GRANT USAGE ON SCHEMA plan TO product;
GRANT ALL ON ALL TABLES IN SCHEMA plan TO product;
ALTER ROLE product SET search_path = plan;

CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON plan.occasions FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('wedding',
  '{"id": "live_code", "couple": "hosts", "start": "vowsAt", "timeZone": "tz", "place": "site", "guestCount": "heads", "status": "phase"}');
CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON plan.firms FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('contact',
  '{"id": "handle", "name": "brand", "email": "inbox"}');
CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON plan.orders FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('participant',
  '{"wedding": "occasion", "id": "hired", "role": "trade"}');
CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON plan.cues FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('item',
  '{"wedding": "occasion", "id": "position", "title": "caption", "start": "due", "duration": "length", "participants": "firm"}');

-- Truncating the outbox would take a lock, which the sessions do not wait for.
ALTER TABLE wedsync.outbox SET (vacuum_truncate = false);

-- No seed changes these weddings. They make emptying the table a mass removal, however few weddings the seeds have left.
INSERT INTO plan.occasions (code, seed, "vowsAt", tz, site) SELECT 'other' || n, -1, '2091-08-04 12:00Z', 'UTC', 'Quay' FROM generate_series(1, 3) n;

-- Connects the product to wedsync. Put the output of "wedsync outbox init" before it.

-- The node's role can reach only the outbox.
CREATE ROLE wedsync LOGIN PASSWORD 'choose-a-password';
GRANT USAGE ON SCHEMA wedsync TO wedsync;
GRANT SELECT, UPDATE, DELETE ON wedsync.outbox TO wedsync;

-- In: each trigger names the column for each of wedsync's fields.
CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON weddings FOR EACH ROW
WHEN (current_setting('app.from_wedsync', true) IS DISTINCT FROM 'true') -- what the webhook handler writes is not sent back
EXECUTE FUNCTION wedsync.mirror('wedding',
  '{"id": "id", "couple": "couple", "start": "ceremony_time", "timeZone": "time_zone", "place": "venue", "status": "status"}');

CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON suppliers FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('contact',
  '{"id": "id", "name": "name", "email": "email"}');

CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON bookings FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('participant',
  '{"wedding": "wedding_id", "id": "supplier_id", "role": "role"}');

CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON items FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('item',
  '{"wedding": "wedding_id", "id": "id", "title": "title", "time": "starts_at", "participants": "supplier_id"}');

-- Out: the webhook handler keeps each supplier's state here. An event can outlive its booking, so there is no foreign key.
CREATE TABLE answers (
  wedding_id  text,
  supplier_id text,
  state       text NOT NULL,
  need        text NOT NULL, -- what she has answered about: unless it is "needed", "confirmed" means that she knows not to come
  unread      int NOT NULL,  -- her messages that the planner has yet to read
  comment     text,
  sequence    bigint NOT NULL,
  PRIMARY KEY (wedding_id, supplier_id)
);
ALTER TABLE answers ENABLE ROW LEVEL SECURITY; -- on Supabase, users could otherwise read and write it

-- The existing rows are sent quietly: nobody gets a message.
SELECT wedsync.first_load();

-- The outbox from which wedsync publishes events. You can run this script more than once.
-- The schema is private: do not expose it through an API, and do not grant it to your users' roles.
CREATE SCHEMA IF NOT EXISTS wedsync;

CREATE TABLE IF NOT EXISTS wedsync.outbox (
  -- Insert only this column: {"channels": ["couple:updates:c1"], "type": "timeline.updated", "payload": {...}}
  event        jsonb NOT NULL,
  seq          bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  id           uuid NOT NULL DEFAULT gen_random_uuid(), -- the event's ID
  created_at   timestamptz NOT NULL DEFAULT clock_timestamp() CHECK (isfinite(created_at)),
  log_position bigint, -- set by wedsync before it publishes the row
  error        text    -- why the row was set aside; set it to NULL to try again
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000);

CREATE INDEX IF NOT EXISTS outbox_pending ON wedsync.outbox (log_position, seq) WHERE error IS NULL;
CREATE INDEX IF NOT EXISTS outbox_invalid ON wedsync.outbox (seq) WHERE error IS NOT NULL;

REVOKE ALL ON SCHEMA wedsync FROM PUBLIC;
REVOKE ALL ON wedsync.outbox FROM PUBLIC;

-- An example trigger. Adapt it to your tables, and remove the comment marks around it.
-- It runs after the update has locked the wedding, so a wedding's events are numbered in the order of their commits.
-- SECURITY DEFINER lets it write to the outbox for roles that have no access to it.
/*
CREATE OR REPLACE FUNCTION wedsync.ceremony_moved() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = '' AS $$
BEGIN
  IF (NEW.ceremony_time, NEW.time_zone) IS DISTINCT FROM (OLD.ceremony_time, OLD.time_zone)
     AND coalesce(NEW.ceremony_time, OLD.ceremony_time) IS NOT NULL THEN
    INSERT INTO wedsync.outbox (event) VALUES (jsonb_build_object(
      'channels', jsonb_build_array('couple:updates:' || NEW.id),
      -- wedding.date_changed without a date postpones the wedding.
      'type', CASE WHEN NEW.ceremony_time IS NULL THEN 'wedding.date_changed' ELSE 'timeline.updated' END,
      'weddingId', NEW.id,
      -- Add your other columns here and above, such as 'coupleName' and 'venue'.
      'payload', jsonb_strip_nulls(jsonb_build_object('ceremonyTime', NEW.ceremony_time, 'timeZone', NEW.time_zone))));
  END IF;
  RETURN NULL;
END $$;

CREATE OR REPLACE TRIGGER ceremony_moved AFTER INSERT OR UPDATE ON public.weddings
FOR EACH ROW EXECUTE FUNCTION wedsync.ceremony_moved();
*/

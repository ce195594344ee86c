-- The outbox from which wedsync takes your writes and events. You can run this script more than once, also after an upgrade.
-- The schema is private: do not expose it through an API, and do not grant it to your users' roles.
CREATE SCHEMA IF NOT EXISTS wedsync;

CREATE TABLE IF NOT EXISTS wedsync.outbox (
  -- Use the functions below, or insert only this column: {"channels": [...], "type": "note.added", "payload": {...}}
  event        jsonb NOT NULL,
  seq          bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  id           uuid NOT NULL DEFAULT gen_random_uuid(), -- the event's ID
  created_at   timestamptz NOT NULL DEFAULT clock_timestamp() CHECK (isfinite(created_at)),
  log_position bigint, -- set by wedsync before it publishes the row
  error        text    -- why the row was set aside; set it to NULL to try again
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000);

CREATE INDEX IF NOT EXISTS outbox_pending ON wedsync.outbox (log_position, seq) WHERE error IS NULL;
CREATE INDEX IF NOT EXISTS outbox_invalid ON wedsync.outbox (seq) WHERE error IS NOT NULL;
CREATE INDEX IF NOT EXISTS outbox_changes ON wedsync.outbox ((event ->> 'change'), seq) WHERE error IS NULL AND event ->> 'change' IS NOT NULL;

-- A row that a trigger ("change") or a first load ("load") inserts is a mark. The node then reads the committed rows of its subject, which
-- is a wedding or a contact. The mark's own values count only if the node cannot read the table.
ALTER TABLE wedsync.outbox ADD COLUMN IF NOT EXISTS mark text;
ALTER TABLE wedsync.outbox ALTER mark SET DEFAULT nullif(current_setting('wedsync.mark', true), '');
CREATE INDEX IF NOT EXISTS outbox_subjects ON wedsync.outbox (right(event ->> 'change', 32)) WHERE event ->> 'change' IS NOT NULL;
CREATE INDEX IF NOT EXISTS outbox_contacts ON wedsync.outbox (seq) WHERE error IS NULL AND event ->> 'operation' = 'set_contact';

-- The rows that are left: those of a first load, all pending ones, and the invalid ones.
CREATE OR REPLACE VIEW wedsync.progress AS
SELECT count(*) FILTER (WHERE error IS NULL AND event ->> 'quiet' = 'true') AS loading,
       count(*) FILTER (WHERE error IS NULL) AS pending,
       count(*) FILTER (WHERE error IS NOT NULL) AS invalid
FROM wedsync.outbox;

-- Makes the rest of the transaction a first load, which introduces nobody who has heard nothing.
CREATE OR REPLACE FUNCTION wedsync.quietly() RETURNS void LANGUAGE sql SET search_path = '' AS $$
  SELECT set_config('wedsync.quiet', 'true', true)
$$;

-- Inserts one write. If old is given, only the fields that differ from it are changed.
CREATE OR REPLACE FUNCTION wedsync.write(operation text, wedding text, id text, fields jsonb DEFAULT '{}', old jsonb DEFAULT NULL)
RETURNS void LANGUAGE plpgsql SET search_path = '' AS $$
DECLARE
  quiet boolean := current_setting('wedsync.quiet', true) IS NOT DISTINCT FROM 'true';
  changed jsonb;
  unchanged jsonb;
BEGIN
  SELECT jsonb_object_agg(key, value) FILTER (WHERE value IS DISTINCT FROM old -> key),
         jsonb_object_agg(key, value) FILTER (WHERE value = old -> key AND value <> 'null')
  INTO changed, unchanged FROM jsonb_each(fields);
  IF changed IS NOT NULL OR old IS NULL THEN
    INSERT INTO wedsync.outbox (event) VALUES (jsonb_build_object(
      'operation', operation, 'wedding', wedding, 'id', id, 'fields', changed, 'unchanged', unchanged, 'quiet', quiet,
      -- The writes with the same change take effect together. It begins with the transaction's ID, and ends with a hash of the subject.
      'change', pg_current_xact_id() || ' ' || quiet || ' ' || md5(coalesce('wedding ' || wedding, 'contact ' || id, ''))));
  END IF;
END $$;

-- wedsync takes no date for a wedding that is postponed or stays cancelled, so the date is sent again with the next status.
CREATE OR REPLACE FUNCTION wedsync.set_wedding(wedding text, fields jsonb, old jsonb DEFAULT NULL)
RETURNS void LANGUAGE sql SET search_path = '' AS $$
  SELECT wedsync.write('set_wedding', wedding, NULL, fields - 'agency' - 'coupleAddresses',
    CASE WHEN old ->> 'status' IN ('cancelled', 'postponed') AND fields -> 'status' <> old -> 'status'
      THEN old - 'start' - 'end' ELSE old END);
  SELECT wedsync.write(operation, wedding, NULL, jsonb_build_object(field, fields -> field), old)
  FROM (VALUES ('set_agency', 'agency'), ('set_couple', 'coupleAddresses')) AS parts (operation, field)
  WHERE fields -> field IS NOT NULL
$$;

CREATE OR REPLACE FUNCTION wedsync.remove_wedding(wedding text)
RETURNS void LANGUAGE sql SET search_path = '' AS $$ SELECT wedsync.write('remove_wedding', wedding, NULL) $$;

CREATE OR REPLACE FUNCTION wedsync.set_participant(wedding text, participant text, fields jsonb DEFAULT '{}', old jsonb DEFAULT NULL)
RETURNS void LANGUAGE sql SET search_path = '' AS $$ SELECT wedsync.write('set_participant', wedding, participant, fields, old) $$;

CREATE OR REPLACE FUNCTION wedsync.remove_participant(wedding text, participant text)
RETURNS void LANGUAGE sql SET search_path = '' AS $$ SELECT wedsync.write('remove_participant', wedding, participant) $$;

CREATE OR REPLACE FUNCTION wedsync.set_item(wedding text, item text, fields jsonb, old jsonb DEFAULT NULL)
RETURNS void LANGUAGE sql SET search_path = '' AS $$ SELECT wedsync.write('set_item', wedding, item, fields, old) $$;

CREATE OR REPLACE FUNCTION wedsync.remove_item(wedding text, item text)
RETURNS void LANGUAGE sql SET search_path = '' AS $$ SELECT wedsync.write('remove_item', wedding, item) $$;

CREATE OR REPLACE FUNCTION wedsync.set_contact(supplier text, fields jsonb, old jsonb DEFAULT NULL)
RETURNS void LANGUAGE sql SET search_path = '' AS $$ SELECT wedsync.write('set_contact', NULL, supplier, fields, old) $$;

CREATE OR REPLACE FUNCTION wedsync.remove_contact(supplier text)
RETURNS void LANGUAGE sql SET search_path = '' AS $$ SELECT wedsync.write('remove_contact', NULL, supplier) $$;

-- Returns the fields that a mirror takes from a row. It returns NULL if there is no row, or one of its keys is NULL.
CREATE OR REPLACE FUNCTION wedsync.mirrored(kind text, columns jsonb, source jsonb) RETURNS jsonb
LANGUAGE plpgsql STRICT SET search_path = '' AS $$
DECLARE
  keys text[] := CASE WHEN kind IN ('wedding', 'contact') THEN '{id}' WHEN kind IN ('participant', 'item') THEN '{wedding,id}' END;
  fields jsonb;
  missing text;
BEGIN
  SELECT jsonb_object_agg(key, source -> value), min(value) FILTER (WHERE source -> value IS NULL)
  INTO fields, missing FROM jsonb_each_text(columns);
  IF keys IS NULL THEN
    RAISE 'wedsync.mirror: "%" is not a kind; use wedding, contact, participant or item', kind;
  ELSIF NOT jsonb_exists_all(columns, keys) THEN
    RAISE 'wedsync.mirror: the kind % needs a column for each of %', kind, keys;
  ELSIF missing IS NOT NULL THEN
    RAISE 'wedsync.mirror: the table has no column "%"; correct the trigger', missing;
  END IF;
  RETURN CASE WHEN jsonb_exists_all(jsonb_strip_nulls(fields), keys) THEN fields END;
END $$;

-- Inserts the writes that lead from one result of wedsync.mirrored to another.
CREATE OR REPLACE FUNCTION wedsync.mirror_row(kind text, old jsonb, new jsonb) RETURNS void
LANGUAGE plpgsql SET search_path = '' AS $$
DECLARE
  wedding text := CASE kind WHEN 'wedding' THEN 'id' ELSE 'wedding' END;
  id text := CASE WHEN kind <> 'wedding' THEN 'id' END;
BEGIN
  IF old IS NOT NULL AND (old -> 'wedding', old -> 'id') IS DISTINCT FROM (new -> 'wedding', new -> 'id') THEN
    PERFORM wedsync.write('remove_' || kind, old ->> wedding, old ->> id);
    old := NULL;
  END IF;
  IF new IS NOT NULL AND kind = 'wedding' THEN
    PERFORM wedsync.set_wedding(new ->> 'id', new - 'id', old);
  ELSIF new IS NOT NULL THEN
    PERFORM wedsync.write('set_' || kind, new ->> wedding, new ->> id, new - 'wedding' - 'id', old);
  END IF;
END $$;

-- The trigger that mirrors a table. Its arguments are the kind of the rows, and the column for each of wedsync's fields.
-- SECURITY DEFINER lets it write to the outbox for roles that have no access to it. It never makes your own write fail.
CREATE OR REPLACE FUNCTION wedsync.mirror() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = '' AS $$
DECLARE
  kind text := TG_ARGV[0];
  columns jsonb;
  source jsonb;
  old_fields jsonb;
  new_fields jsonb;
  remaining jsonb;
BEGIN
  PERFORM set_config('wedsync.mark', 'change', true);
  BEGIN
    IF TG_OP = 'TRUNCATE' THEN
      PERFORM wedsync.write('check', NULL, NULL); -- a mark without a subject stands for all of them
    ELSIF TG_WHEN <> 'AFTER' OR TG_LEVEL <> 'ROW' OR TG_NARGS <> 2 THEN
      RAISE 'wedsync.mirror must run AFTER a change and FOR EACH ROW, with a kind and the columns as its arguments';
    ELSE
      source := coalesce(to_jsonb(NEW), to_jsonb(OLD));
      SELECT coalesce(jsonb_object_agg(key, value), '{}') INTO columns FROM jsonb_each_text(TG_ARGV[1]::jsonb)
      WHERE key IN ('wedding', 'id') OR jsonb_exists(source, value);
      old_fields := wedsync.mirrored(kind, columns, to_jsonb(OLD));
      new_fields := wedsync.mirrored(kind, columns, to_jsonb(NEW));
      -- For a node that cannot read the table: a supplier stays until the last of her bookings is gone.
      IF kind = 'participant' AND old_fields IS NOT NULL
         AND (old_fields -> 'wedding', old_fields -> 'id') IS DISTINCT FROM (new_fields -> 'wedding', new_fields -> 'id') THEN
        EXECUTE format('SELECT to_jsonb(t.*) FROM %1$I.%2$I t WHERE t.%3$I = ($1).%3$I AND t.%4$I = ($1).%4$I LIMIT 1',
                       TG_TABLE_SCHEMA, TG_TABLE_NAME, columns ->> 'wedding', columns ->> 'id')
        INTO remaining USING OLD;
      END IF;
      IF remaining IS NOT NULL THEN -- this is a mark even if both bookings are alike, because the other one may be ending too
        PERFORM wedsync.mirror_row(kind, NULL, wedsync.mirrored(kind, columns, remaining));
        old_fields := NULL;
      END IF;
      PERFORM wedsync.mirror_row(kind, old_fields, new_fields);
      IF old_fields = new_fields AND columns <> TG_ARGV[1]::jsonb THEN -- a renamed column may have changed
        PERFORM wedsync.write('check', CASE WHEN kind <> 'contact' THEN coalesce(new_fields ->> 'wedding', new_fields ->> 'id') END, new_fields ->> 'id');
      END IF;
    END IF;
  EXCEPTION WHEN OTHERS THEN
    RAISE WARNING 'wedsync has not mirrored a change of %: %', TG_RELID::regclass, SQLERRM;
    BEGIN
      PERFORM wedsync.write('check', NULL, NULL) WHERE NOT EXISTS (
        SELECT FROM wedsync.outbox WHERE event ->> 'change' IS NOT NULL AND right(event ->> 'change', 32) = md5('') AND mark = 'change'
          AND (error IS NOT NULL OR event ->> 'change' LIKE pg_current_xact_id() || ' %'));
    EXCEPTION WHEN OTHERS THEN
      RAISE WARNING 'wedsync cannot write to its outbox; repair that, and then call wedsync.first_load()';
    END;
  END;
  PERFORM set_config('wedsync.mark', '', true);
  RETURN CASE TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END; -- NULL would make a BEFORE trigger skip the write
END $$;

-- Lists the mirrored tables. columns has only those that exist. fault is a mistake in the trigger, and obstacle is why the node cannot
-- read the table. A trigger with a WHEN clause is conditional.
CREATE OR REPLACE FUNCTION wedsync.sources()
RETURNS TABLE (source regclass, kind text, columns jsonb, subject_column text, conditional boolean, fault text, obstacle text)
LANGUAGE plpgsql STABLE SET search_path = '' AS $$
DECLARE
  arguments text[];
  flags int; -- 1: row, 2: before, 4: insert, 8: delete, 16: update, 32: truncate, 64: instead
  present jsonb;
BEGIN
  FOR source, flags, conditional, arguments IN
    SELECT tgrelid, tgtype, tgqual IS NOT NULL, -- each argument ends with a zero byte, which text cannot have
      string_to_array(convert_from(decode(replace(encode(tgargs, 'escape'), E'\\000', E'\\001'), 'escape'), getdatabaseencoding()), chr(1))
    FROM pg_trigger WHERE tgfoid = 'wedsync.mirror'::regproc AND tgparentid = 0 AND tgtype & 32 = 0 ORDER BY tgrelid, tgname
  LOOP
    kind := arguments[1];
    columns := NULL;
    fault := NULL;
    BEGIN
      IF flags & 67 <> 1 OR cardinality(arguments) <> 3 THEN
        RAISE 'wedsync.mirror must run AFTER a change and FOR EACH ROW, with a kind and the columns as its arguments';
      END IF;
      SELECT jsonb_object_agg(attname, true) INTO present FROM pg_attribute WHERE attrelid = source AND attnum > 0 AND NOT attisdropped;
      SELECT jsonb_object_agg(key, value) INTO columns FROM jsonb_each_text(arguments[2]::jsonb) WHERE jsonb_exists(present, value);
      PERFORM wedsync.mirrored(kind, arguments[2]::jsonb, present);
    EXCEPTION WHEN OTHERS THEN
      fault := format('%s: %s', source, SQLERRM);
    END;
    subject_column := columns ->> CASE WHEN kind IN ('wedding', 'contact') THEN 'id' WHEN kind IN ('participant', 'item') THEN 'wedding' END;
    obstacle := CASE
      WHEN subject_column IS NULL OR columns -> 'id' IS NULL THEN fault
      WHEN flags & 28 <> 28 THEN format('%s: its trigger does not run AFTER INSERT OR UPDATE OR DELETE', source)
      WHEN row_security_active(source) THEN format('%s: row-level security can hide its rows from %s', source, current_user)
      WHEN NOT has_schema_privilege((SELECT relnamespace FROM pg_class WHERE oid = source), 'USAGE')
        OR EXISTS (SELECT FROM jsonb_each_text(columns) WHERE NOT has_column_privilege(source, value, 'SELECT'))
        THEN format('%s: %s may not read its mirrored columns', source, current_user)
    END;
    RETURN NEXT;
  END LOOP;
END $$;

-- Quietly brings wedsync into line with the mirrored tables, and returns the number of their rows. Changes to the tables wait for the commit.
CREATE OR REPLACE FUNCTION wedsync.first_load() RETURNS bigint LANGUAGE plpgsql SET search_path = '' AS $$
DECLARE
  was_quiet text := current_setting('wedsync.quiet', true);
  tables text;
  selects text;
  faults text;
  one record;
  loaded bigint := 0;
BEGIN
  SELECT string_agg(source::text, ', '), string_agg(fault, '; '),
         string_agg(format('SELECT %1$L::text AS kind, wedsync.mirrored(%1$L, %2$L, to_jsonb(t.*)) AS fields FROM %3$s t',
                           kind, columns, source), ' UNION ALL ')
  INTO tables, faults, selects FROM wedsync.sources();
  IF tables IS NULL THEN
    RAISE 'wedsync.first_load: no table has a trigger with wedsync.mirror; create those first';
  ELSIF faults IS NOT NULL THEN
    RAISE '%', faults;
  END IF;
  EXECUTE format('LOCK TABLE %s IN SHARE MODE', tables);
  PERFORM wedsync.quietly(), set_config('wedsync.mark', 'load', true);
  FOR one IN EXECUTE format($query$
    SELECT * FROM (%s) sources WHERE fields IS NOT NULL
    ORDER BY kind <> 'contact', coalesce(fields ->> 'wedding', fields ->> 'id')$query$, selects)
  LOOP
    PERFORM wedsync.mirror_row(one.kind, NULL, one.fields);
    loaded := loaded + 1;
  END LOOP;
  PERFORM wedsync.write('check', NULL, NULL); -- for the subjects that have no rows any more
  PERFORM set_config('wedsync.quiet', coalesce(was_quiet, ''), true), set_config('wedsync.mark', '', true);
  RETURN loaded;
END $$;

-- The remaining functions are for the node. They run with the owner's rights, for a role that may read and empty the outbox.
CREATE OR REPLACE FUNCTION wedsync.require_node() RETURNS void LANGUAGE plpgsql STABLE SET search_path = '' AS $$
DECLARE
  caller name := coalesce(nullif(current_setting('role'), 'none'), session_user);
BEGIN
  IF NOT (has_table_privilege(caller, 'wedsync.outbox', 'SELECT') AND has_table_privilege(caller, 'wedsync.outbox', 'UPDATE, DELETE')) THEN
    RAISE insufficient_privilege USING MESSAGE = 'permission denied: only the role that empties wedsync.outbox may call this function';
  END IF;
END $$;

-- Returns the mirrored columns of the rows of a subject, such as "wedding 7" or "contact 42". For '', it only describes the tables.
-- It is STABLE, so it reads all tables with the snapshot of the calling statement.
CREATE OR REPLACE FUNCTION wedsync.node_read(subject text) RETURNS jsonb LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = '' SET intervalstyle = 'postgres' AS $$
DECLARE
  wanted text := substr(subject, strpos(subject, ' ') + 1);
  s record;
  key_type text;
  found_rows jsonb;
  tables jsonb := '[]';
BEGIN
  PERFORM wedsync.require_node();
  FOR s IN SELECT * FROM wedsync.sources() WHERE subject = '' OR (kind = 'contact') = (subject LIKE 'contact %') LOOP
    found_rows := NULL;
    SELECT format_type(atttypid, atttypmod) INTO key_type FROM pg_attribute WHERE attrelid = s.source AND attname = s.subject_column;
    <<reading>>
    BEGIN
      EXIT reading WHEN subject = '' OR s.obstacle IS NOT NULL;
      BEGIN
        EXECUTE format('SELECT $1::%s', key_type) USING wanted;
      EXCEPTION WHEN data_exception OR integrity_constraint_violation THEN
        EXIT reading; -- the key is from a table with another type of key
      END;
      EXECUTE format($query$SELECT jsonb_agg(to_jsonb(r.*)) FROM (SELECT %1$s FROM %2$s t WHERE t.%3$I = $1::%4$s AND to_jsonb(t.%3$I) #>> '{}' = $1) r$query$,
                     (SELECT string_agg(format('t.%I AS %I', value, key), ', ') FROM jsonb_each_text(s.columns)), s.source, s.subject_column, key_type)
      INTO found_rows USING wanted;
      -- A table that ALTER TABLE or TRUNCATE has rewritten since the snapshot looks empty.
      IF EXISTS (SELECT FROM pg_class WHERE oid = ANY (ARRAY(SELECT relid::oid FROM pg_partition_tree(s.source)) || s.source::oid)
                 AND relfilenode <> pg_relation_filenode(oid)) THEN
        RAISE serialization_failure USING MESSAGE = format('%s was rewritten while it was being read', s.source);
      END IF;
    END;
    tables := tables || jsonb_build_object('kind', s.kind, 'conditional', s.conditional, 'fault', s.fault, 'obstacle', s.obstacle, 'rows', found_rows);
  END LOOP;
  RETURN tables;
END $$;

-- Lists the subjects that have rows, once for each table.
CREATE OR REPLACE FUNCTION wedsync.node_subjects() RETURNS SETOF text LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = '' AS $$
DECLARE
  s record;
BEGIN
  PERFORM wedsync.require_node();
  FOR s IN SELECT * FROM wedsync.sources() WHERE obstacle IS NULL LOOP
    RETURN QUERY EXECUTE format($query$SELECT DISTINCT %1$L || (to_jsonb(t.%2$I) #>> '{}') FROM %3$s t WHERE t.%2$I IS NOT NULL AND t.%4$I IS NOT NULL$query$,
                                CASE s.kind WHEN 'contact' THEN 'contact ' ELSE 'wedding ' END, s.subject_column, s.source, s.columns ->> 'id');
  END LOOP;
END $$;

-- Inserts a mark for each of some subjects.
CREATE OR REPLACE FUNCTION wedsync.node_mark(subjects text[], quiet boolean) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = '' AS $$
BEGIN
  PERFORM wedsync.require_node();
  PERFORM set_config('wedsync.quiet', quiet::text, true), set_config('wedsync.mark', 'change', true);
  PERFORM wedsync.write('check', substring(subject FROM '^wedding (.+)'), substring(subject FROM '^contact (.+)'))
  FROM unnest(subjects) subject WHERE subject ~ '^(wedding|contact) .';
END $$;

-- Only the owner gets access. anon and authenticated are Supabase's roles for your users.
DO $$
DECLARE
  grantee text;
BEGIN
  FOR grantee IN SELECT 'PUBLIC' UNION SELECT rolname::text FROM pg_roles WHERE rolname IN ('anon', 'authenticated') LOOP
    EXECUTE format('REVOKE ALL ON SCHEMA wedsync FROM %s', grantee);
    EXECUTE format('REVOKE ALL ON wedsync.outbox, wedsync.progress FROM %s', grantee);
    EXECUTE format('REVOKE ALL ON ALL FUNCTIONS IN SCHEMA wedsync FROM %s', grantee);
  END LOOP;
END $$;

-- The node's role may not exist yet. These functions need USAGE on the schema, and check their caller themselves.
GRANT EXECUTE ON FUNCTION wedsync.node_read, wedsync.node_subjects, wedsync.node_mark TO PUBLIC;

-- A role that may call first_load also needs the function that lists the tables.
DO $$
DECLARE
  loader regrole;
BEGIN
  FOR loader IN SELECT grantee FROM pg_proc, aclexplode(proacl) WHERE oid = 'wedsync.first_load'::regproc LOOP
    EXECUTE format('GRANT EXECUTE ON FUNCTION wedsync.sources TO %s', loader);
  END LOOP;
END $$;

-- Example triggers. Adapt them to your tables, and remove the comment marks around them.
/*
CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON public.suppliers FOR EACH ROW
EXECUTE FUNCTION wedsync.mirror('contact', '{"id": "id", "name": "name", "email": "email"}');

CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON public.weddings FOR EACH ROW
EXECUTE FUNCTION wedsync.mirror('wedding', '{"id": "id", "couple": "couple", "start": "ceremony_time", "timeZone": "time_zone", "place": "venue"}');

CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON public.bookings FOR EACH ROW
EXECUTE FUNCTION wedsync.mirror('participant', '{"wedding": "wedding_id", "id": "supplier_id", "role": "role"}');

CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON public.items FOR EACH ROW
EXECUTE FUNCTION wedsync.mirror('item', '{"wedding": "wedding_id", "id": "id", "title": "title", "time": "starts_at", "participants": "supplier_id"}');

SELECT wedsync.first_load();
*/

-- The number of rows in each table.
SELECT
    (SELECT count() FROM attempts)   AS attempts,
    (SELECT count() FROM deliveries) AS deliveries,
    (SELECT count() FROM receipts)   AS receipts,
    (SELECT count() FROM audit)      AS audit

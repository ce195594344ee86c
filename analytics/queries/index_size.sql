-- The number of rows in result_index.
SELECT count() FROM result_index

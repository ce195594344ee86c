-- All keys in result_index. The recorder reads them more slowly than one thread produces them.
SELECT key FROM result_index SETTINGS max_threads = 1

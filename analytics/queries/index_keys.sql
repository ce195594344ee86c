-- All keys in result_index. One thread is enough, because the recorder is the slower side.
SELECT key FROM result_index SETTINGS max_threads = 1

package node

// DataFiles returns the names of the files and folders that a node may create in its data folder.
func DataFiles() []string {
	const embeddedClickHouse = "clickhouse"
	return []string{LogFolder, APIKeyFile, TokenKeyFile, MasterKeyFile, clusterKeysFile, notifiedFile, embeddedClickHouse}
}

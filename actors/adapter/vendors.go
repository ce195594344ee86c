package adapter

import (
	// Each of these packages registers its vendors.
	_ "github.com/wedsync/wedsync/actors/adapter/channel"
	_ "github.com/wedsync/wedsync/actors/adapter/email"
	_ "github.com/wedsync/wedsync/actors/adapter/gcal"
	_ "github.com/wedsync/wedsync/actors/adapter/slack"
	_ "github.com/wedsync/wedsync/actors/adapter/sms"
	_ "github.com/wedsync/wedsync/actors/adapter/tripleseat"
	_ "github.com/wedsync/wedsync/actors/adapter/vsco"
	_ "github.com/wedsync/wedsync/actors/adapter/webhook"
	_ "github.com/wedsync/wedsync/actors/adapter/whatsapp"
)

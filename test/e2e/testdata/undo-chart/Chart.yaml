apiVersion: v2
name: web
description: The release that TestUndo_HelmUninstall uninstalls.
version: 0.1.0

local os = require("os")
-- The CLI passes no parameters, the UI an empty one, and Argo CD before 3.1 has no actionParams.
local name = (actionParams or {})["name"]
if name == nil or name == "" then
    name = os.date("!argocd-%Y%m%d-%H%M%S")
end
-- It has no owner and no tracking mark, so that Argo CD never prunes it.
return {
    {
        operation = "create",
        resource = {
            apiVersion = obj.apiVersion,
            kind = "EtcdBackup",
            metadata = { name = name, namespace = obj.metadata.namespace },
            spec = { archiveName = obj.metadata.name },
        },
    },
}

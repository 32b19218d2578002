# Generated from resource_customizations/ by: go test ./test/argocd -update
data:
  resource.customizations.actions.quorate.dev_EtcdArchive: |
    definitions:
    - action.lua: |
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
      name: backup
    discovery.lua: |
      return {
          backup = {
              displayName = "Keep the present state under a name",
              iconClass = "fa fa-fw fa-bookmark",
              params = { { name = "name" } },
          },
      }
  resource.customizations.actions.quorate.dev_EtcdCluster: |
    definitions:
    - action.lua: |
        obj.spec.hibernated = true
        return obj
      name: hibernate
    - action.lua: |
        obj.spec.paused = true
        return obj
      name: pause
    - action.lua: |
        local os = require("os")
        obj.spec.restartedAt = os.date("!%Y-%m-%dT%XZ")
        return obj
      name: restart
    - action.lua: |
        obj.spec.paused = false
        return obj
      name: resume
    - action.lua: |
        obj.spec.hibernated = false
        return obj
      name: wake
    discovery.lua: |
      local paused = obj.spec.paused == true
      local hibernated = obj.spec.hibernated == true
      local ephemeral = obj.spec.storage ~= nil and obj.spec.storage.ephemeral ~= nil

      return {
          restart = {
              displayName = "Restart members, one at a time",
              iconClass = "fa fa-fw fa-rotate-right",
              disabled = paused or hibernated,
          },
          pause = { displayName = "Pause the operator", iconClass = "fa fa-fw fa-pause", disabled = paused },
          resume = { displayName = "Resume the operator", iconClass = "fa fa-fw fa-play", disabled = not paused },
          hibernate = {
              displayName = "Stop members, keep data",
              iconClass = "fa fa-fw fa-moon",
              disabled = paused or hibernated or ephemeral,
          },
          wake = { displayName = "Start members again", iconClass = "fa fa-fw fa-sun", disabled = paused or not hibernated },
      }
  resource.customizations.health.quorate.dev_EtcdArchive: |
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
        return { status = "Progressing", message = "Waiting for the operator" }
    end

    local conditions = {}
    for _, condition in ipairs(obj.status.conditions or {}) do
        conditions[condition.type] = condition
    end

    local action, ready = conditions.ActionRequired, conditions.Ready
    if action ~= nil and action.status == "True" then
        return { status = "Degraded", message = action.message }
    end
    if ready == nil then
        return { status = "Progressing", message = "Waiting for the operator" }
    end
    return { status = ready.status == "True" and "Healthy" or "Progressing", message = ready.message }
  resource.customizations.health.quorate.dev_EtcdBackup: |
    -- The spec is immutable, and backups from earlier operator versions have no observedGeneration, so it is not compared.
    local conditions = {}
    for _, condition in ipairs(obj.status ~= nil and obj.status.conditions or {}) do
        conditions[condition.type] = condition
    end

    local action, ready = conditions.ActionRequired, conditions.Ready
    if action ~= nil and action.status == "True" then
        return { status = "Degraded", message = action.message }
    end
    if ready == nil then
        return { status = "Progressing", message = "Waiting for the operator" }
    end
    return { status = ready.status == "True" and "Healthy" or "Progressing", message = ready.message }
  resource.customizations.health.quorate.dev_EtcdCluster: |
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
        return { status = "Progressing", message = "Waiting for the operator" }
    end

    local conditions = {}
    for _, condition in ipairs(obj.status.conditions or {}) do
        conditions[condition.type] = condition
    end

    local action = conditions.ActionRequired
    if action ~= nil and action.status == "True" then
        return { status = "Degraded", message = action.message }
    end

    local ready = conditions.Ready
    if ready == nil then
        return { status = "Progressing", message = "Waiting for the operator" }
    end
    -- This includes a hibernated cluster, because Suspended would block later sync waves and PostSync hooks.
    if ready.status == "True" then
        return { status = "Healthy", message = ready.message }
    end
    if ready.reason == "Paused" then
        return { status = "Suspended", message = ready.message }
    end
    return { status = "Progressing", message = ready.message }
  resource.customizations.health.quorate.dev_EtcdUser: |
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
        return { status = "Progressing", message = "Waiting for the operator" }
    end

    local conditions = {}
    for _, condition in ipairs(obj.status.conditions or {}) do
        conditions[condition.type] = condition
    end

    local action, ready = conditions.ActionRequired, conditions.Ready
    if action ~= nil and action.status == "True" then
        return { status = "Degraded", message = action.message }
    end
    if ready == nil then
        return { status = "Progressing", message = "Waiting for the operator" }
    end
    return { status = ready.status == "True" and "Healthy" or "Progressing", message = ready.message }

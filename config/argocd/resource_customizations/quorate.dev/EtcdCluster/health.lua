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

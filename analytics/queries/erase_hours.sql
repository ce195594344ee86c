-- Deletes a wedding's own rows from the hourly rollup, including the larger blocks. See erase_minutes.sql.
ALTER TABLE slo_hours
DELETE WHERE startsWith(dimension, 'wedding') AND SHA256(concat({salt:String}, key)) = unhex({hash:String})
